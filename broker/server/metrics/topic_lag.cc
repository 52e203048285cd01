#include "broker/server/metrics/topic_lag.h"

#include <algorithm>

namespace conclave::broker {

void TopicLag::Add(const PartitionId& id, Offset committed, Offset log_start, Offset high_watermark,
                   std::span<const Offset> markers) {
  const Offset next = std::max(committed, log_start);
  deleted_records_ += next - committed;
  const int64_t unread =
      high_watermark - next - (markers.end() - std::ranges::lower_bound(markers, next));
  if (unread <= 0) return;
  records_ += unread;
  unread_.emplace_back(unread, Position(id, next));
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
