#include "broker/journal/journal_file_index.h"

#include <algorithm>

namespace conclave::journal {

void JournalFileIndex::SetNeedsFile(Log& log, bool needs_file) {
  if (log.needs_file == needs_file) return;
  log.needs_file = needs_file;
  needed_ += needs_file ? 1 : -1;
}

void JournalFileIndex::Add(const PartitionId& log, Offset end) {
  const auto [found, is_new] = logs_.try_emplace(log);
  if (is_new) order_.push_back(log);
  found->second.end = std::max(found->second.end, end);
  SetNeedsFile(found->second, true);
}

void JournalFileIndex::SegmentsSynced(const PartitionId& log, Offset end) {
  const auto found = logs_.find(log);
  if (found != logs_.end() && end >= found->second.end) SetNeedsFile(found->second, false);
}

void JournalFileIndex::Truncated(const PartitionId& log, Offset end) {
  const auto found = logs_.find(log);
  if (found == logs_.end()) return;
  found->second.end = std::min(found->second.end, end);
  if (end == Offset(0)) SetNeedsFile(found->second, false);
}

void JournalFileIndex::Clear() {
  logs_.clear();
  order_.clear();
  visited_.clear();
  needed_ = 0;
}

bool JournalFileIndex::HasRecordsFrom(const PartitionId& log, Offset from) const {
  const auto found = logs_.find(log);
  return found != logs_.end() && found->second.end > from;
}

std::optional<PartitionId> JournalFileIndex::NextToSync(double share, const ShardScope& shard) {
  if (!IsNeeded()) return std::nullopt;
  size_t& visited = visited_[shard.index];
  if (visited == order_.size()) visited = 0;
  const auto due = static_cast<size_t>(std::min(share, 1.0) * static_cast<double>(order_.size()));
  while (visited < due) {
    const PartitionId& next = order_[visited++];
    if (logs_.at(next).needs_file && shard.Owns(next)) return next;
  }
  return std::nullopt;
}

}  // namespace conclave::journal
