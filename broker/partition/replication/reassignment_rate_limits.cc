#include "broker/partition/replication/reassignment_rate_limits.h"

#include <algorithm>

#include "common/data/config/topic_config.h"

namespace conclave::broker {

uint64_t ReassignmentRateLimits::LimitOf(const PartitionId& id, BrokerId receiver) {
  const Partition* partition = image_.FindPartition(id);
  if (partition == nullptr || !partition->move || partition->leader == kNoBroker) return 0;
  if (partition->move->follows_kafka_throttle)
    return kafka_throttle_->LimitOfCopy(id, *partition, receiver);
  if (partition->move->reason == v1::MOVE_REASON_OPERATOR) return partition->move->bytes_per_second;
  // Below its minimum, the partition refuses records until the copy is complete.
  const size_t minimum = EffectiveMinInsyncReplicas(
      image_.FindTopicIncludingDeleted(id.topic)->configs, partition->ReplicasForMinIsr());
  return partition->isr.size() < minimum ? 0 : image_.balance().Limit();
}

void ReassignmentRateLimits::CountCopies() {
  counted_at_ = image_.position();
  sending_.clear();
  receiving_.clear();
  kafka_throttle_.emplace(image_.contents());
  for (const PartitionId& id : image_.MovingPartitions()) {
    const Partition& partition = *image_.FindPartition(id);
    for (const PartitionReplica& copy : partition.Copies()) {
      if (image_.FindBroker(copy.broker)->fenced) continue;
      const uint64_t limit = LimitOf(id, copy.broker);
      ++sending_[{partition.leader, limit}];
      ++receiving_[{copy.broker, limit}];
    }
  }
}

std::optional<double> ReassignmentRateLimits::RateOf(const PartitionId& id, BrokerId member) {
  if (!image_.MovingPartitions().contains(id)) return std::nullopt;
  const Partition& partition = *image_.FindPartition(id);
  if (!IsFutureId(member) && !partition.IsBeingAdded(member)) return std::nullopt;
  if (counted_at_ != image_.position()) CountCopies();
  const uint64_t limit = LimitOf(id, BrokerOf(member));
  if (limit == 0) return std::nullopt;
  return static_cast<double>(limit) /
         std::max({1, sending_[{partition.leader, limit}], receiving_[{BrokerOf(member), limit}]});
}

}  // namespace conclave::broker
