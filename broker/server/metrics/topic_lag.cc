#include "broker/server/metrics/topic_lag.h"

#include <algorithm>

namespace conclave::broker {

void TopicLag::Add(const PartitionId& id, Offset committed, Offset log_start,
                   Offset high_watermark) {
  const Offset next = std::max(committed, log_start);
  deleted_records_ += next - committed;
  if (next >= high_watermark) return;
  records_ += high_watermark - next;
  unread_.emplace_back(high_watermark - next, Position(id, next));
}

std::set<TopicLag::Position> TopicLag::SelectPositions(size_t limit) {
  if (unread_.size() > limit) {
    std::sort(unread_.rbegin(), unread_.rend());
    unread_.resize(limit);
  }
  std::set<Position> positions;
  for (const auto& [records, position] : unread_) positions.insert(position);
  return positions;
}

std::optional<double> TopicLag::Seconds(const Timestamps& timestamps, WallTime now) const {
  WallTime oldest = now;
  for (const auto& [records, position] : unread_) {
    const auto found = timestamps.find(position);
    if (found == timestamps.end()) return std::nullopt;
    oldest = std::min(oldest, found->second);
  }
  return static_cast<double>(now.unix_millis() - oldest.unix_millis()) / 1000;
}

}  // namespace conclave::broker
