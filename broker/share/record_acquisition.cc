#include "broker/share/record_acquisition.h"

#include <algorithm>
#include <utility>

namespace conclave::share {

int64_t RecordAcquisition::DropMissingRecords() {
  const int64_t before = records_.size();
  for (const LogBatch& batch : read_) {
    if (!batch.is_deliverable) DropRetries(batch.offsets);
  }
  return before - records_.size();
}

std::vector<Delivery> RecordAcquisition::LockOne(const RetryFilter& filter) {
  for (const LogBatch& batch : read_) {
    const auto range = records_.FindRetry(filter, batch.offsets.begin);
    if (!range || locked_ > 0) break;
    Lock(range->offsets.Intersect(batch.offsets).First(1), range->state);
  }
  return std::exchange(deliveries_, {});
}

std::vector<Delivery> RecordAcquisition::LockRecords(const Limits& limits) {
  const int64_t max_records = limits.completes_batch ? INT64_MAX : limits.max_records;
  for (const LogBatch& batch : read_) {
    // If a batch begins after `end_`, using it would skip records.
    if (batch.offsets.begin > end_.offset) break;
    if (batch.is_deliverable) {
      if (locked_ >= limits.max_records) break;
      LockRetries(batch.offsets, max_records, limits.retries);
      LockNewRecords(batch, max_records, limits.max_unfinished);
    } else if (batch.offsets.end > end_.offset) {
      end_ = {batch.offsets.end, batch.epoch};
    }
  }
  return std::exchange(deliveries_, {});
}

void RecordAcquisition::DropRetries(OffsetRange offsets) {
  for (const RecordRange& range : records_.Within(offsets)) {
    if (range.state.stage != Stage::kLocked && range.state.stage != Stage::kArchiving)
      records_.Erase(range.offsets);
  }
}

void RecordAcquisition::LockRetries(OffsetRange offsets, int64_t max_records,
                                    const RetryFilter& filter) {
  while (locked_ < max_records) {
    const auto range = records_.FindRetry(filter, offsets.begin);
    if (!range || range->offsets.begin >= offsets.end) return;
    Lock(range->offsets.Intersect(offsets).First(max_records - locked_), range->state);
  }
}

void RecordAcquisition::LockNewRecords(const LogBatch& batch, int64_t max_records,
                                       int64_t max_unfinished) {
  const OffsetRange unread{end_.offset, batch.offsets.end};
  const OffsetRange taken =
      unread.First(std::min(max_records - locked_, max_unfinished - records_.size()));
  Lock(taken, RecordState());
  if (!taken.empty()) end_ = {taken.end, batch.epoch};
}

void RecordAcquisition::Lock(OffsetRange offsets, const RecordState& before) {
  if (offsets.empty()) return;
  const int32_t count = before.delivery_count + 1;
  const bool is_suspect = before.failures.is_suspect();
  // Only a worker reports when it starts a suspect. Other members get it in a response of its own.
  records_.Put(offsets, {.stage = Stage::kLocked,
                         .delivery_count = count,
                         .holder = session_,
                         .deadline = lock_deadline_,
                         .failures = before.failures,
                         .worker = member_.is_worker ? member_.key : kNoMember,
                         .runs_alone = is_suspect && !member_.is_worker});
  locked_ += offsets.size();
  if (!deliveries_.empty() && deliveries_.back().offsets.end == offsets.begin &&
      deliveries_.back().delivery_count == count) {
    deliveries_.back().offsets.end = offsets.end;
  } else {
    deliveries_.push_back({offsets, count, is_suspect});
  }
}

}  // namespace conclave::share
