#include "broker/share/share_partition.h"

#include <algorithm>
#include <utility>

#include "broker/share/failure_rules.h"
#include "broker/share/session_table.h"
#include "broker/share/stored_pages.h"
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

int64_t CountUndeliverable(std::span<const LogBatch> read, OffsetRange offsets) {
  int64_t count = 0;
  for (const LogBatch& batch : read) {
    if (batch.offsets.begin >= offsets.end) break;
    if (!batch.is_deliverable) count += batch.offsets.Intersect(offsets).size();
  }
  return count;
}

// A short job ends before its lock is stored, and so needs no additional update.
constexpr Duration kLockStoreDelay = Duration::Milliseconds(100);
// A last attempt waits at most this long for a worker that is busy with other jobs.
constexpr Duration kLongestWaitForWorker = Duration::Seconds(120);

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
  SetConfig(config, now);
  if (records_.size() > 0) sessions_.ExpectMembers(now.mono);
}

void SharePartition::SetConfig(const ShareConfig& config, Now now) {
  const ShareConfig old = std::exchange(config_, config);
  const bool is_sooner =
      config.retry_delay < old.retry_delay || config.max_retry_delay < old.max_retry_delay;
  if (is_sooner) updates_.RequestUpdate();
  if (is_sooner || old.delivery_limit != config.delivery_limit) {
    for (auto [offsets, state] : records_.Within({Offset(), end_.offset})) {
      // A member may have chosen its own retry delay. If only the group's maximum delay was
      // lowered, the record still waits for up to the new maximum.
      const Duration longest = config.retry_delay < old.retry_delay
                                   ? RetryDelay(config, state.delivery_count)
                                   : config.max_retry_delay;
      if (state.stage == Stage::kDelayed && is_sooner)
        state.deadline = std::min(state.deadline, now.mono + longest);
      if (state.stage == Stage::kAvailable || state.stage == Stage::kDelayed)
        SetUnlocked(offsets, state);
    }
  }
  if (config.has_dead_letters) return;
  while (const auto range = records_.Find(Stage::kArchiving))
    Finish(range->offsets, totals_.discarded);
}

void SharePartition::SetReadable(LogPosition start, Offset end, Offset compacted_end) {
  compacted_ = {Offset(), compacted_end};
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

void SharePartition::OpenSession(SessionId session, MemberInfo member, Now now) {
  if (sessions_.Find(session) == nullptr)
    sessions_.Add(session, {member, updates_.RequestUpdate()}, now.mono);
  NoteRequest(session, now);
}

// An idle worker sends nothing, so only a lost lock shows that it may be frozen. A worker that only
// renews the locks of old jobs may hang in one of them.
void SharePartition::NoteRequest(SessionId session, Now now) {
  const SessionTable::Session& noted = *sessions_.Find(session);
  if (!noted.member.is_worker)
    return sessions_.SetActiveUntil(session, now.mono + config_.lock_duration);
  const bool may_hang =
      HoldsRecords(session) && now.mono >= noted.served_at + kLongestWaitForWorker;
  sessions_.SetActiveUntil(session, may_hang ? now.mono : MonotonicTime::Never());
}

void SharePartition::CloseSession(SessionId session, Now now) {
  const bool has_crashed = HoldsRecords(session);
  ReleaseOthers(session, {}, now);
  sessions_.Remove(session, has_crashed, now.mono);
}

void SharePartition::ReleaseOthers(SessionId session, std::span<const Delivery> kept, Now now) {
  for (auto [rest, state] : HeldBy(session)) {
    for (; !kept.empty(); kept = kept.subspan(1)) {
      const OffsetRange common = rest.Intersect(kept.front().offsets);
      if (!common.empty() && kept.front().delivery_count == state.delivery_count) {
        if (rest.begin < common.begin) LoseLock({{rest.begin, common.begin}, state}, now);
        rest.begin = common.end;
      }
      if (kept.front().offsets.end > rest.end) break;
    }
    if (!rest.empty()) LoseLock({rest, state}, now);
  }
}

void SharePartition::ReturnRecords(SessionId session) {
  for (const auto& [offsets, state] : HeldBy(session))
    SetUnlocked(offsets, {.delivery_count = state.delivery_count - 1, .failures = state.failures});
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

std::optional<Offset> SharePartition::NextRead(const Fetch& fetch, Now now, Offset lowest) const {
  if (Allowance(fetch, now) <= 0) return std::nullopt;
  for (const bool suspects : {true, false}) {
    const auto retry = records_.FindRetry(RetriesFor(fetch.session, suspects, now), lowest);
    // The high watermark of a new leader may still be below a record that was delivered.
    if (retry && retry->offsets.begin < readable_.end) return retry->offsets.begin;
  }
  if (end_.offset >= readable_.end || is_full()) return std::nullopt;
  return end_.offset;
}

std::optional<Offset> SharePartition::FirstRetry(SessionId session, Offset lowest, Now now) const {
  Offset first = readable_.end;
  for (const bool suspects : {true, false}) {
    if (const auto retry = records_.FindRetry(RetriesFor(session, suspects, now), lowest))
      first = std::min(first, retry->offsets.begin);
  }
  return first < readable_.end ? std::optional(first) : std::nullopt;
}

bool SharePartition::IsWaiting(Offset offset) const {
  const auto retry = records_.Find(Stage::kAvailable, offset);
  return offset >= end_.offset || (retry && retry->offsets.begin == offset);
}

std::vector<Delivery> SharePartition::Acquire(const Fetch& fetch, std::span<const LogBatch> read,
                                              Now now) {
  Tick(now);
  const int64_t max_records = Allowance(fetch, now);
  if (max_records <= 0) return {};
  while (!read.empty() && read.back().offsets.end > readable_.end)
    read = read.first(read.size() - 1);
  const MemberInfo member = sessions_.Find(fetch.session)->member;
  if (member.is_worker && config_.stores_locks)
    store_locks_at_ = std::min(store_locks_at_, now.mono + kLockStoreDelay);
  RecordAcquisition acquisition(records_, end_, read, fetch.session,
                                now.mono + config_.lock_duration, member);
  if (const int64_t missing = acquisition.DropMissingRecords(); missing > 0) {
    totals_.deleted += missing;
    updates_.RequestUpdate();
  }
  std::vector<Delivery> deliveries;
  if (fetch.allows_suspect)
    deliveries = acquisition.LockOne(RetriesFor(fetch.session, /*suspects=*/true, now));
  if (!deliveries.empty()) {
    sessions_.SetServed(fetch.session, now.mono);
    sessions_.SetSuspect(fetch.session, deliveries.front().offsets);
    return deliveries;
  }
  sessions_.SetSuspect(fetch.session, {});
  const LogPosition old_end = end_;
  deliveries =
      acquisition.LockRecords({.max_records = max_records,
                               .completes_batch = !fetch.is_exact && !config_.has_fair_shares,
                               .max_unfinished = config_.max_unfinished,
                               .retries = RetriesFor(fetch.session, /*suspects=*/false, now)});
  totals_.deleted += CountUndeliverable(read, compacted_.Intersect({old_end.offset, end_.offset}));
  if (!deliveries.empty()) sessions_.SetServed(fetch.session, now.mono);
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
    if (Holds(session, each)) continue;
    RestoreLock(session, each, now);
    if (!Holds(session, each)) return updates_.Answer(request, kNotHeld);
  }
  bool needs_update = false;
  for (const Acknowledgement& each : acknowledgements) {
    for (const RecordRange& range : records_.Within(each.offsets)) Apply(each, range, now);
    sessions_.Acknowledged(session, each, now.mono);
    NoteRequest(session, now);
    needs_update |= each.type != Type::kRenew && each.type != Type::kRunAlone;
  }
  if (!needs_update) return updates_.Answer(request, kConfirmed);
  updates_.ConfirmAfterNextUpdate(request, now.mono);
}

std::optional<ProgressUpdate> SharePartition::TakeUpdate(Now now) {
  const std::optional<UpdateNumber> number = updates_.Start(now.mono);
  if (!number) return std::nullopt;
  store_locks_at_ = MonotonicTime::Never();
  Pages pages = ExportChangedPages(records_, now, config_.stores_locks);
  return ProgressUpdate{claim_, *number, end_, totals_, std::move(pages)};
}

void SharePartition::StoreLocks() {
  if (std::exchange(store_locks_at_, MonotonicTime::Never()) != MonotonicTime::Never())
    updates_.RequestUpdate();
}

std::vector<SharePartition::DeadLetters> SharePartition::PendingDeadLetters(int64_t max_records,
                                                                            Offset lowest) const {
  std::vector<DeadLetters> letters;
  for (auto range = records_.Find(Stage::kArchiving, lowest); range && max_records > 0;
       range = records_.Find(Stage::kArchiving, range->offsets.end)) {
    // Until the decision is stored, the next leader could deliver the record again.
    if (!updates_.IsStored(range->state.stored_by)) continue;
    letters.push_back({range->offsets.First(max_records), range->state.delivery_count,
                       range->state.reason, range->state.failures.error});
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
  if (now.mono >= store_locks_at_) StoreLocks();
  for (auto due = records_.NextDue(); due && due->state.deadline <= now.mono;
       due = records_.NextDue()) {
    if (due->state.stage == Stage::kLocked) {
      sessions_.SetActiveUntil(due->state.holder, now.mono);
      LoseLock(*due, now);
    } else {
      due->state.stage = Stage::kAvailable;
      due->state.deadline = MonotonicTime::Never();
      SetUnlocked(due->offsets, due->state);
    }
  }
}

MonotonicTime SharePartition::NextDeadline() const {
  const auto due = records_.NextDue();
  return std::min({updates_.NextDeadline(), store_locks_at_,
                   due ? due->state.deadline : MonotonicTime::Never()});
}

SharePartition::Counts SharePartition::counts() const {
  return {
      .waiting = OffsetRange{end_.offset, readable_.end}.size() + records_.Count(Stage::kAvailable),
      .locked = records_.Count(Stage::kLocked),
      .delayed = records_.Count(Stage::kDelayed),
      .archiving = records_.Count(Stage::kArchiving)};
}

int64_t SharePartition::Allowance(const Fetch& fetch, Now now) const {
  const SessionTable::Session* session = sessions_.Find(fetch.session);
  if (session == nullptr || !updates_.IsStored(session->first_update) ||
      now.mono < session->paused_until)
    return 0;
  if (!session->suspect.empty() && Holds(fetch.session, {session->suspect})) return 0;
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

RetryFilter SharePartition::RetriesFor(SessionId session, bool suspects, Now now) const {
  // A failing worker has slowed down, so the retries of bad records would take all its time.
  if (!suspects && sessions_.IsFailingWorker(session) && end_.offset < readable_.end && !is_full())
    return [](const RetryKind&) { return false; };
  return [=, this](const RetryKind& kind) {
    return kind.is_suspect == suspects && sessions_.MayGet(session, kind, now.mono);
  };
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
  switch (acknowledgement.type) {
    case Type::kGap:
      totals_.deleted += compacted_.Intersect(range.offsets).size();
      return records_.Erase(range.offsets);
    case Type::kAccept:
      return Finish(range.offsets, totals_.accepted);
    case Type::kRelease:
    case Type::kReject:
    case Type::kReturn:
      return SetUnlocked(
          range.offsets,
          AfterAcknowledgement(config_, range.state, sessions_.Find(range.state.holder)->member.key,
                               acknowledgement, now.mono));
    case Type::kRunAlone:
      if (std::exchange(range.state.runs_alone, true)) return;
      [[fallthrough]];
    case Type::kRenew:
      range.state.deadline = now.mono + LockDuration(config_, range.state);
      return records_.Put(range.offsets, range.state);
  }
}

void SharePartition::RestoreLock(SessionId session, const Acknowledgement& acknowledgement,
                                 Now now) {
  const SessionTable::Session* open = sessions_.Find(session);
  if (open == nullptr || !open->member.is_worker || acknowledgement.delivery_count < 1 ||
      acknowledgement.offsets.size() != 1)
    return;
  const int32_t count = *acknowledgement.delivery_count;
  for (const auto& [offsets, state] : records_.Within(acknowledgement.offsets)) {
    if (state.stage == Stage::kLocked || state.stage == Stage::kArchiving ||
        state.worker != open->member.key)
      continue;
    // The lost delivery has counted only if the record ran alone.
    if (state.delivery_count != count && state.delivery_count != count - 1) continue;
    records_.Put(offsets, {.stage = Stage::kLocked,
                           .delivery_count = count,
                           .holder = session,
                           .deadline = now.mono + config_.lock_duration,
                           .failures = state.failures,
                           .worker = state.worker,
                           .runs_alone = state.delivery_count == count});
    updates_.RequestUpdate();
  }
}

void SharePartition::LoseLock(const RecordRange& range, Now now) {
  CHECK(range.state.stage == Stage::kLocked);
  updates_.RequestUpdate();
  SetUnlocked(range.offsets, AfterLostLock(config_, range.state,
                                           sessions_.Find(range.state.holder)->member, now.mono));
}

void SharePartition::SetUnlocked(OffsetRange offsets, RecordState state) {
  if (state.stage == Stage::kArchiving) {
    if (!config_.has_dead_letters) return Finish(offsets, totals_.discarded);
    state.stored_by = updates_.RequestUpdate();
  }
  state.is_last_attempt =
      state.stage == Stage::kAvailable && state.delivery_count >= config_.delivery_limit - 1;
  if (state.is_last_attempt && !records_.HasRoomForKindOf(state))
    state.failures.member = kSeveralMembers;
  records_.Put(offsets, state);
  DropDeleted(offsets);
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
