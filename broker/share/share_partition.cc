#include "broker/share/share_partition.h"

#include <algorithm>
#include <utility>

#include "broker/share/stored_pages.h"
#include "common/base/random/backoff.h"
#include "glog/logging.h"

namespace conclave::share {
namespace {

using Type = Acknowledgement::Type;

bool AreAscending(std::span<const Acknowledgement> acknowledgements) {
  Offset previous_end;
  for (const Acknowledgement& each : acknowledgements) {
    if (each.offsets.empty() || each.offsets.begin < previous_end) return false;
    previous_end = each.offsets.end;
  }
  return true;
}

Duration RetryDelay(const ShareConfig& config, const Acknowledgement& release,
                    int32_t delivery_count) {
  const Duration limit = config.max_retry_delay;
  if (release.delay) return std::min(*release.delay, limit);
  return Backoff(config.retry_delay, limit).After(delivery_count);
}

// Divides and rounds up. The result is at least 1.
int64_t EqualPart(int64_t total, size_t parts) {
  return (std::max<int64_t>(total, 1) - 1) / static_cast<int64_t>(parts) + 1;
}

}  // namespace

SharePartition::SharePartition(const ShareConfig& config, const Progress& progress, Now now)
    : config_(config),
      claim_(progress.claim),
      end_(progress.end),
      totals_(progress.totals),
      records_(ImportPages(progress.pages, now)) {
  Tick(now);
  // The stored pages are still right for the records whose delay has ended.
  records_.TakeChangedPages();
  SetConfig(config);
}

void SharePartition::SetConfig(const ShareConfig& config) {
  if (std::exchange(config_, config).delivery_limit != config.delivery_limit) {
    for (const auto& [offsets, state] : records_.Within({Offset(), end_.offset})) {
      if (state.stage == Stage::kAvailable || state.stage == Stage::kLastAttempt)
        MakeAvailable(offsets, state.delivery_count);
    }
  }
  if (config.has_dead_letters) return;
  while (const auto range = records_.Find(Stage::kArchiving))
    Finish(range->offsets, totals_.discarded);
}

void SharePartition::SetReadable(LogPosition start, Offset end) {
  const Offset old_start = std::exchange(readable_, {start.offset, end}).begin;
  DropDeleted({old_start, start.offset});
  if (end_.offset >= start.offset) return;
  Finish({end_.offset, start.offset}, totals_.deleted);
  end_ = start;
}

void SharePartition::LogTruncated(LogPosition position) {
  readable_.end = std::min(readable_.end, position.offset);
  if (position.offset > end_.offset || position == end_) return;
  if (position.offset < end_.offset) records_.Erase({position.offset, end_.offset});
  end_ = position;
  updates_.RequestUpdate();
}

void SharePartition::OpenSession(SessionId session) {
  if (!sessions_.contains(session)) sessions_[session] = {updates_.RequestUpdate()};
}

void SharePartition::CloseSession(SessionId session, Now now) {
  sessions_.erase(session);
  ReleaseOthers(session, {}, now);
}

void SharePartition::ReleaseOthers(SessionId session, std::span<const Delivery> kept, Now now) {
  for (auto [rest, state] : HeldBy(session)) {
    for (; !kept.empty(); kept = kept.subspan(1)) {
      const OffsetRange common = rest.Intersect(kept.front().offsets);
      if (!common.empty() && kept.front().delivery_count == state.delivery_count) {
        if (rest.begin < common.begin)
          FailDelivery({{rest.begin, common.begin}, state}, Duration(), now);
        rest.begin = common.end;
      }
      if (kept.front().offsets.end > rest.end) break;
    }
    if (!rest.empty()) FailDelivery({rest, state}, Duration(), now);
  }
}

void SharePartition::ReturnRecords(SessionId session) {
  for (const auto& [offsets, state] : HeldBy(session))
    MakeAvailable(offsets, state.delivery_count - 1);
}

std::vector<RecordRange> SharePartition::HeldBy(SessionId session) const {
  std::vector<RecordRange> held;
  Offset next;
  for (int64_t left = records_.CountHeldBy(session); left > 0;) {
    const RecordRange range = records_.Find(Stage::kLocked, next).value();
    next = range.offsets.end;
    if (range.state.holder != session) continue;
    held.push_back(range);
    left -= range.offsets.size();
  }
  return held;
}

std::optional<Offset> SharePartition::NextRead(const Fetch& fetch, Now now) const {
  if (Allowance(fetch, now) <= 0) return std::nullopt;
  const std::optional<Offset> last_attempt = FirstReadable(Stage::kLastAttempt);
  return last_attempt && MayGetLastAttempt(fetch.session) ? last_attempt : NextOrdinaryRead();
}

std::vector<Delivery> SharePartition::Acquire(const Fetch& fetch, std::span<const LogBatch> read,
                                              Now now) {
  Tick(now);
  const int64_t max_records = Allowance(fetch, now);
  if (max_records <= 0) return {};
  while (!read.empty() && read.back().offsets.end > readable_.end)
    read = read.first(read.size() - 1);
  RecordAcquisition acquisition(records_, end_, read, fetch.session,
                                now.mono + config_.lock_duration);
  if (const int64_t missing = acquisition.DropMissingRecords(); missing > 0) {
    totals_.deleted += missing;
    updates_.RequestUpdate();
  }
  Session& session = sessions_.at(fetch.session);
  std::vector<Delivery> deliveries;
  if (MayGetLastAttempt(fetch.session)) deliveries = acquisition.LockLastAttempt();
  session.previous_fetch_was_last_attempt = !deliveries.empty();
  if (!deliveries.empty()) {
    session.last_attempt = deliveries.front().offsets;
    return deliveries;
  }
  const LogPosition old_end = end_;
  deliveries =
      acquisition.LockRecords({.max_records = max_records,
                               .completes_batch = !fetch.is_exact && !config_.has_fair_shares,
                               .max_unfinished = config_.max_unfinished});
  // No acknowledgement will store the new end if the read had only markers.
  if (deliveries.empty() && end_ != old_end) updates_.RequestUpdate();
  return deliveries;
}

void SharePartition::Acknowledge(RequestId request, SessionId session,
                                 std::span<const Acknowledgement> acknowledgements, Now now) {
  using enum AcknowledgementResult::Outcome;
  Tick(now);
  if (!AreAscending(acknowledgements)) return updates_.Answer(request, kInvalidRequest);
  for (const Acknowledgement& each : acknowledgements) {
    if (!Holds(session, each)) return updates_.Answer(request, kNotHeld);
  }
  bool needs_update = false;
  for (const Acknowledgement& each : acknowledgements) {
    for (const RecordRange& range : records_.Within(each.offsets)) Apply(each, range, now);
    needs_update |= each.type != Type::kRenew;
  }
  if (!needs_update) return updates_.Answer(request, kConfirmed);
  updates_.ConfirmAfterNextUpdate(request, now.mono);
}

std::optional<ProgressUpdate> SharePartition::TakeUpdate(Now now) {
  const std::optional<UpdateNumber> number = updates_.Start(now.mono);
  if (!number) return std::nullopt;
  return ProgressUpdate{claim_, *number, end_, totals_, ExportChangedPages(records_, now)};
}

std::vector<SharePartition::DeadLetters> SharePartition::PendingDeadLetters(
    int64_t max_records) const {
  std::vector<DeadLetters> letters;
  for (auto range = records_.Find(Stage::kArchiving); range && max_records > 0;
       range = records_.Find(Stage::kArchiving, range->offsets.end)) {
    // Until the decision is stored, the next leader could deliver the record again.
    if (!updates_.IsStored(range->state.stored_by)) continue;
    letters.push_back(
        {range->offsets.First(max_records), range->state.delivery_count, range->state.reason});
    max_records -= range->offsets.size();
  }
  return letters;
}

void SharePartition::DeadLettersCommitted(OffsetRange offsets) {
  for (const RecordRange& range : records_.Within(offsets)) {
    if (range.state.stage == Stage::kArchiving) Finish(range.offsets, totals_.dead_letters);
  }
}

void SharePartition::Tick(Now now) {
  updates_.Tick(now.mono);
  for (auto due = records_.NextDue(); due && due->state.deadline <= now.mono;
       due = records_.NextDue()) {
    if (due->state.stage == Stage::kLocked) {
      FailDelivery(*due, Duration(), now);
    } else {
      MakeAvailable(due->offsets, due->state.delivery_count);
    }
  }
}

MonotonicTime SharePartition::NextDeadline() const {
  const auto due = records_.NextDue();
  return std::min(updates_.NextDeadline(), due ? due->state.deadline : MonotonicTime::Never());
}

SharePartition::Counts SharePartition::counts() const {
  return {.waiting = OffsetRange{end_.offset, readable_.end}.size() +
                     records_.Count(Stage::kAvailable) + records_.Count(Stage::kLastAttempt),
          .locked = records_.Count(Stage::kLocked),
          .delayed = records_.Count(Stage::kDelayed),
          .archiving = records_.Count(Stage::kArchiving)};
}

int64_t SharePartition::Allowance(const Fetch& fetch, Now now) const {
  const auto found = sessions_.find(fetch.session);
  if (found == sessions_.end() || !updates_.IsStored(found->second.first_update)) return 0;
  // Without the coordinator, members would do more and more work that they may have to repeat.
  if (updates_.IsStalled(now.mono)) return 0;
  const int64_t limit =
      std::min(fetch.max_records, config_.max_locks - records_.Count(Stage::kLocked));
  if (!config_.has_fair_shares) return limit;
  const OffsetRange unread{end_.offset, readable_.end};
  const int64_t ready = records_.Count(Stage::kAvailable) +
                        unread.First(config_.max_unfinished - records_.size()).size();
  return std::min(
      {limit, EqualPart(ready, sessions_.size()),
       EqualPart(config_.max_locks, sessions_.size()) - records_.CountHeldBy(fetch.session)});
}

std::optional<Offset> SharePartition::FirstReadable(Stage stage) const {
  const auto range = records_.Find(stage);
  // The high watermark of a new leader may still be below a record that was delivered.
  if (!range || range->offsets.begin >= readable_.end) return std::nullopt;
  return range->offsets.begin;
}

std::optional<Offset> SharePartition::NextOrdinaryRead() const {
  if (const auto retry = FirstReadable(Stage::kAvailable)) return retry;
  if (end_.offset >= readable_.end || records_.size() >= config_.max_unfinished)
    return std::nullopt;
  return end_.offset;
}

// A record that crashes its member fails all records that the member holds. A session holds only
// one last attempt, so a crash archives at most one record. Other records get every second fetch.
bool SharePartition::MayGetLastAttempt(SessionId session) const {
  const Session& state = sessions_.at(session);
  if (state.previous_fetch_was_last_attempt && NextOrdinaryRead()) return false;
  return state.last_attempt.empty() || !Holds(session, {state.last_attempt});
}

bool SharePartition::Holds(SessionId session, const Acknowledgement& acknowledgement) const {
  // This check keeps the work small for a request with a huge range.
  if (acknowledgement.offsets.size() > records_.CountHeldBy(session)) return false;
  int64_t held = 0;
  for (const auto& [offsets, state] : records_.Within(acknowledgement.offsets)) {
    if (state.stage != Stage::kLocked || state.holder != session) return false;
    if (acknowledgement.delivery_count && acknowledgement.delivery_count != state.delivery_count)
      return false;
    held += offsets.size();
  }
  return held == acknowledgement.offsets.size();
}

void SharePartition::Apply(const Acknowledgement& acknowledgement, RecordRange range, Now now) {
  CHECK(range.state.stage == Stage::kLocked);
  const int32_t count = range.state.delivery_count;
  switch (acknowledgement.type) {
    case Type::kGap:
      return records_.Erase(range.offsets);
    case Type::kAccept:
      return Finish(range.offsets, totals_.accepted);
    case Type::kRelease:
      return FailDelivery(range, RetryDelay(config_, acknowledgement, count), now);
    case Type::kReject:
      return Archive(range, ArchiveReason::kRejected);
    case Type::kRenew:
      range.state.deadline = now.mono + config_.lock_duration;
      return records_.Put(range.offsets, range.state);
    case Type::kReturn:
      return MakeAvailable(range.offsets, count - 1);
  }
}

void SharePartition::FailDelivery(const RecordRange& range, Duration delay, Now now) {
  CHECK(range.state.stage == Stage::kLocked);
  const int32_t count = range.state.delivery_count;
  if (count >= config_.delivery_limit) return Archive(range, ArchiveReason::kDeliveryLimit);
  updates_.RequestUpdate();
  if (delay <= Duration()) return MakeAvailable(range.offsets, count);
  records_.Put(range.offsets,
               {.stage = Stage::kDelayed, .delivery_count = count, .deadline = now.mono + delay});
  DropDeleted(range.offsets);
}

void SharePartition::MakeAvailable(OffsetRange offsets, int32_t delivery_count) {
  // Last attempts are slow, and one failure is common, for example when a member restarts. A record
  // therefore gets this stage only after at least two failures.
  const bool is_last = delivery_count >= std::max(2, config_.delivery_limit - 1);
  records_.Put(offsets, {is_last ? Stage::kLastAttempt : Stage::kAvailable, delivery_count});
  DropDeleted(offsets);
}

void SharePartition::Archive(const RecordRange& range, ArchiveReason reason) {
  if (!config_.has_dead_letters) return Finish(range.offsets, totals_.discarded);
  records_.Put(range.offsets, {.stage = Stage::kArchiving,
                               .delivery_count = range.state.delivery_count,
                               .reason = reason,
                               .stored_by = updates_.RequestUpdate()});
}

void SharePartition::Finish(OffsetRange offsets, int64_t& total) {
  records_.Erase(offsets);
  total += offsets.size();
  updates_.RequestUpdate();
}

void SharePartition::DropDeleted(OffsetRange offsets) {
  for (const RecordRange& range : records_.Within(offsets.Intersect({Offset(), readable_.begin}))) {
    if (range.state.stage != Stage::kLocked && range.state.stage != Stage::kArchiving)
      Finish(range.offsets, totals_.deleted);
  }
}

}  // namespace conclave::share
