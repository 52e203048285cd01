#include "broker/partition/replication/replication_scheduler.h"

#include <utility>

namespace conclave::broker {

News NewsSince(const SendPosition& sent, const SendPosition& current) {
  if (sent.end < current.end) return News::kRecords;
  if (sent.leadership_check < current.leadership_check ||
      sent.removed.log_start < current.removed.log_start ||
      sent.removed.tombstones_below < current.removed.tombstones_below) {
    return News::kControl;
  }
  return sent.high_watermark < current.high_watermark ? News::kHighWatermark : News::kNone;
}

void ReplicationScheduler::Start(const PartitionId& id) {
  partitions_[id];
  Offer(id);
}

void ReplicationScheduler::Clear() {
  partitions_.Clear();
  offered_.clear();
  high_watermarks_.clear();
}

void ReplicationScheduler::Offer(const PartitionId& id) {
  Partition* partition = partitions_.Find(id);
  if (partition == nullptr || std::exchange(partition->is_offered, true)) return;
  offered_.push_back(id);
}

void ReplicationScheduler::OfferHighWatermark(const PartitionId& id) {
  Partition* partition = partitions_.Find(id);
  if (partition == nullptr || std::exchange(partition->has_high_watermark, true)) return;
  high_watermarks_.push_back(id);
}

bool ReplicationScheduler::HasWork(MonotonicTime now) const {
  return !offered_.empty() || now >= HighWatermarksDueAt();
}

std::optional<PartitionId> ReplicationScheduler::Next() {
  while (left_in_message_ > 0) {
    --left_in_message_;
    const PartitionId id = offered_.front();
    offered_.pop_front();
    Partition* partition = partitions_.Find(id);
    if (partition != nullptr && std::exchange(partition->is_offered, false)) return id;
  }
  return std::nullopt;
}

std::vector<PartitionId> ReplicationScheduler::TakeHighWatermarks(bool message_is_empty,
                                                                  MonotonicTime now) {
  std::vector<PartitionId> ids;
  if (now < (message_is_empty ? HighWatermarksDueAt() : next_addition_)) return ids;
  if (!high_watermarks_.empty()) next_addition_ = now + delay_;
  for (const PartitionId& id : std::exchange(high_watermarks_, {})) {
    Partition* partition = partitions_.Find(id);
    if (partition == nullptr || !std::exchange(partition->has_high_watermark, false)) continue;
    // An offered partition sends its high watermark with its records.
    if (!partition->is_offered) ids.push_back(id);
  }
  return ids;
}

MonotonicTime ReplicationScheduler::HighWatermarksDueAt() const {
  return high_watermarks_.empty() ? MonotonicTime::Never() : last_message_ + delay_;
}

}  // namespace conclave::broker
