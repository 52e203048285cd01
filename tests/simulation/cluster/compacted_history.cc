#include "tests/simulation/cluster/compacted_history.h"

#include <algorithm>
#include <utility>

#include "common/base/error/error.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::cluster_sim {

std::string CompactedHistory::Add(const Buffer& batch, MonotonicTime now) {
  const BatchHeader header = *ParseBatchHeader(batch, 0);
  if (const auto marker = MarkerOf(header)) {
    for (const Offset offset : std::exchange(open_[header.producer_id], {})) {
      Record& record = records_.at(offset);
      record.counts = marker->is_commit;
      record.decided_at = header.base_offset;
      if (record.counts) latest_[record.key] = std::max(latest_[record.key], offset);
    }
    return "";
  }
  const absl::Status read = VisitRecords(batch, [&](const RecordView& record) {
    const std::string key(record.key.value());
    records_[record.offset] = {key,
                               std::optional<std::string>(record.value),
                               record.timestamp_ms,
                               now,
                               !header.is_transactional(),
                               header.producer_id,
                               std::nullopt};
    if (header.is_transactional()) return open_[header.producer_id].push_back(record.offset);
    records_[record.offset].decided_at = record.offset;
    latest_[key] = record.offset;
  });
  return read.ok() ? "" : Describe(read);
}

void CompactedHistory::Truncate(Offset end) {
  records_.erase(records_.lower_bound(end), records_.end());
  log_start_ = std::min(log_start_, end);
  latest_.clear();
  open_.clear();
  for (auto& [offset, record] : records_) {
    if (record.decided_at.value_or(end) >= end) {
      record.decided_at.reset();
      record.counts = false;
      open_[record.producer].push_back(offset);
    }
    if (record.counts) latest_[record.key] = offset;
  }
}

void CompactedHistory::Observe(Offset log_start, Duration delete_retention) {
  log_start_ = std::max(log_start_, log_start);
  delete_retention_ = std::min(delete_retention_, delete_retention);
}

bool CompactedHistory::Contains(const RecordView& record) const {
  const auto known = records_.find(record.offset);
  return known != records_.end() && known->second.key == record.key &&
         known->second.value == record.value && known->second.timestamp_ms == record.timestamp_ms;
}

// Lowers `end` if it lies within a batch.
std::string CompactedHistory::ReadLatest(const log::PartitionLog& log, Offset& end,
                                         Latest& latest) const {
  std::string broken;
  bool is_transactional = false;
  const auto add = [&](const RecordView& record) {
    if (!Contains(record)) {
      broken = "two histories: another record at " + ToString(record.offset);
    } else if (!records_.at(record.offset).counts) {
      if (!is_transactional)
        broken = "an uncommitted record became visible at " + ToString(record.offset);
    } else if (record.offset >= log.log_start()) {
      latest[std::string(record.key.value())] = record.offset;
    }
  };
  for (Offset at = log.log_start(); at < end;) {
    const auto read = log.Read(at, size_t{1} << 20, end);
    if (!read.ok()) return "cannot be read: " + Describe(read.status());
    const auto run = CheckBatchRun(read->batches);
    if (!run.ok()) return Describe(run.status());
    for (const PlacedBatch& placed : *run) {
      if (placed.header.is_control()) continue;
      is_transactional = placed.header.is_transactional();
      const auto size = static_cast<size_t>(placed.header.size_bytes());
      const absl::Status visited = VisitRecords(read->batches.Sub(placed.position, size), add);
      if (!visited.ok()) return Describe(visited);
    }
    if (run->empty()) end = at;
    at = read->next_offset;
  }
  return broken;
}

std::string CompactedHistory::Check(const log::PartitionLog& log, Offset end, MonotonicTime now) {
  Latest found;
  if (std::string broken = ReadLatest(log, end, found); !broken.empty()) return broken;
  for (const auto& [key, offset] : latest_) {
    if (offset >= end || offset < log_start_) continue;
    const auto stored = found.find(key);
    if (stored != found.end() && stored->second == offset) continue;
    const Record& record = records_.at(offset);
    const std::string where = " at offset " + ToString(offset);
    if (record.value) return "lost the latest value of a key" + where;
    if (stored != found.end() && records_.at(stored->second).value) {
      return "keeps a deleted key without its tombstone" + where;
    }
    // Wall clocks count whole milliseconds.
    if (now - record.committed_at + Duration::Milliseconds(1) < delete_retention_) {
      return "removed a tombstone too early" + where;
    }
    ++removed_tombstones_;
  }
  return "";
}

}  // namespace conclave::cluster_sim
