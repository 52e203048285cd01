#include "tests/simulation/share/queue_history.h"

#include <algorithm>

namespace conclave::share {

using enum Acknowledgement::Type;

void QueueHistory::Delivered(ClaimId claim, SessionId session, const Delivery& delivery,
                             MonotonicTime now) {
  const int32_t count = delivery.delivery_count;
  for (Offset offset = delivery.offsets.begin; offset < delivery.offsets.end; ++offset) {
    Record& record = records_[offset];
    Require(!is_reset_ && offset >= first_offset_, "a delivery ignores a reset", offset);
    Require(log_.IsRecord(offset), "a marker or an aborted record is delivered", offset);
    Require(!record.is_confirmed, "a confirmed record is delivered again", offset);
    Require(!record.has_dead_letter, "a dead letter is delivered again", offset);
    Require(count <= config_.delivery_limit, "the delivery count exceeds the limit", offset);
    Require(count > record.confirmed_releases - record.excused_releases &&
                count <= record.highest_count + 1,
            "the stored delivery count is wrong", offset);
    record.highest_count = std::max(record.highest_count, count);
    if (const auto old = locks_[claim].find(offset); old != locks_[claim].end()) {
      Require(!IsHeld(old->second, now), "two locks overlap", offset);
      Require(now >= old->second.retry_time, "a retry comes too early", offset);
      const int32_t step = count - old->second.delivery_count;
      Require(step >= old->second.next_count.first && step <= old->second.next_count.second,
              "the delivery count is wrong", offset);
    }
    Lock& lock = locks_[claim][offset] = {session, now + config_.lock_duration, count};
    // After this many lost locks, each further one counts.
    if (++record.deliveries > 20) RunsAlone(offset, lock);
    lock.next_count.first = 0;
    if (members_.at(session).is_worker) continue;
    if (count < config_.delivery_limit) lock.next_count = {1, 1};
    if (delivery.is_suspect) RunsAlone(offset, lock);
    lock.excuses_release = delivery.is_suspect && count > 1;
  }
}

void QueueHistory::RunsAlone(Offset offset, Lock& lock) {
  lock.next_count = {1, 1};
  records_[offset].has_run_alone = true;
  records_[offset].may_be_archived |= lock.delivery_count == config_.delivery_limit;
}

void QueueHistory::Restored(ClaimId claim, SessionId session, const Delivery& delivery,
                            MonotonicTime now) {
  const Offset offset = delivery.offsets.begin;
  Record& record = records_[offset];
  Require(!record.is_confirmed && !record.has_dead_letter, "a confirmed record is delivered again",
          offset);
  if (const auto old = locks_[claim].find(offset); old != locks_[claim].end()) {
    Require(members_.at(old->second.holder).key == members_.at(session).key,
            "a former holder acknowledges", offset);
  }
  // A worker may repeat the release of a delivery in a new session. It then counts only once.
  if (record.released_counts.erase(delivery.delivery_count) > 0) ++record.excused_releases;
  Lock& lock =
      locks_[claim][offset] = {session, now + config_.lock_duration, delivery.delivery_count};
  if (++record.deliveries > 20 || record.has_run_alone) RunsAlone(offset, lock);
  lock.next_count = {0, 1};
}

void QueueHistory::Sent(ClaimId claim, SessionId session, RequestId request,
                        const Acknowledgement& acknowledgement, MonotonicTime now) {
  const OffsetRange offsets = acknowledgement.offsets;
  bool is_holder = true;
  for (Offset offset = offsets.begin; offset < offsets.end; ++offset) {
    const Lock& lock = locks_[claim].at(offset);
    is_holder &= lock.holder == session && IsHeld(lock, now);
  }
  requests_[request] = {acknowledgement, is_holder};
  for (Offset offset = offsets.begin; is_holder && offset < offsets.end; ++offset) {
    Lock& lock = locks_[claim].at(offset);
    if (acknowledgement.type == kRunAlone) {
      RunsAlone(offset, lock);
      continue;
    }
    lock.deadline = acknowledgement.type == kRenew ? now + config_.lock_duration : now;
    if (acknowledgement.type == kReturn) lock.next_count = {0, 0};
    if (acknowledgement.type == kRelease) {
      const int32_t excused = lock.excuses_release ? 1 : 0;
      const int32_t attempts = lock.delivery_count - excused;
      lock.next_count = {1 - excused, 1 - excused};
      records_[offset].excused_releases += excused;
      records_[offset].released_counts.insert(lock.delivery_count);
      records_[offset].may_be_archived |= attempts == config_.delivery_limit;
      lock.retry_time =
          now + std::min(config_.max_retry_delay, config_.retry_delay * (1 << (attempts - 1)));
    }
    records_[offset].was_accepted |= acknowledgement.type == kAccept;
    records_[offset].may_be_archived |= acknowledgement.type == kReject;
  }
}

void QueueHistory::Answered(const AcknowledgementResult& result) {
  using enum AcknowledgementResult::Outcome;
  const auto request = requests_.extract(result.request);
  if (!request) return Require(false, "an acknowledgement gets two results", Offset(-1));
  const auto& [acknowledgement, is_from_holder] = request.mapped();
  const OffsetRange offsets = acknowledgement.offsets;
  const bool is_refused = result.outcome == kNotHeld || result.outcome == kInvalidRequest;
  Require(is_from_holder || is_refused, "a former holder acknowledges", offsets.begin);
  Require(!is_from_holder || !is_refused, "the holder cannot acknowledge", offsets.begin);
  if (result.outcome != kConfirmed) return;
  for (Offset offset = offsets.begin; offset < offsets.end; ++offset) {
    Record& record = records_[offset];
    if (acknowledgement.type == kRelease) ++record.confirmed_releases;
    if (acknowledgement.type != kAccept && acknowledgement.type != kReject) continue;
    Require(!record.is_confirmed, "a confirmed record is confirmed again", offset);
    record.is_confirmed = true;
    record.needs_dead_letter = acknowledgement.type == kReject && config_.has_dead_letters;
  }
}

void QueueHistory::DeadLettersCommitted(OffsetRange offsets) {
  for (Offset offset = offsets.begin; offset < offsets.end; ++offset) {
    Require(records_[offset].may_be_archived, "a record is archived without a reason", offset);
    records_[offset].has_dead_letter = true;
  }
}

void QueueHistory::Stored(const Progress& progress, MonotonicTime now) {
  const Offset start = progress.start_offset();
  Require(start >= stored_start_, "the start offset falls", start);
  const auto& locks = locks_[progress.claim];
  for (auto lock = locks.lower_bound(stored_start_); lock != locks.end() && lock->first < start;
       ++lock)
    Require(!IsHeld(lock->second, now), "the start offset passes a locked record", lock->first);
  stored_start_ = start;
  int64_t unfinished = 0;
  for (const auto& [number, page] : progress.pages) {
    for (const StoredRange& range : page) unfinished += range.offsets.size();
  }
  Require(unfinished <= config_.max_unfinished, "too many records are unfinished", start);
}

QueueHistory QueueHistory::Reset(Offset start) {
  is_reset_ = true;
  QueueHistory next(config_, log_, start);
  next.records_.insert(records_.begin(), records_.lower_bound(start));
  return next;
}

void QueueHistory::CheckEnd() {
  for (const auto& [id, request] : requests_)
    Require(false, "an acknowledgement gets no result", request.acknowledgement.offsets.begin);
  if (is_reset_) return;
  Require(stored_start_ == log_.offsets().end, "the group makes no progress", stored_start_);
  for (const auto& [offset, record] : records_)
    Require(record.has_dead_letter || !record.needs_dead_letter, "a dead letter is missing",
            offset);
  for (const Offset offset : log_.PresentRecords()) {
    const Record& record = records_[offset];
    if (offset < first_offset_ || record.was_accepted) continue;
    Require(record.may_be_archived, "a record is lost", offset);
    Require(record.has_dead_letter || !config_.has_dead_letters, "a dead letter is missing",
            offset);
  }
}

bool QueueHistory::IsHeld(const Lock& lock, MonotonicTime now) const {
  return now < lock.deadline && !closed_sessions_.contains(lock.holder);
}

void QueueHistory::Require(bool holds, const char* violation, Offset offset) {
  if (!holds && violation_.empty()) violation_ = violation + (" at offset " + ToString(offset));
}

}  // namespace conclave::share
