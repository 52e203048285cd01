#include "controller/core/topics/topic_purge.h"

#include <algorithm>
#include <utility>

#include "common/data/config/deleted_topic_policy.h"
#include "controller/core/base/batch_builder.h"

namespace conclave::controller {

v1::MetadataRecord PurgeRecord(TopicId id) {
  v1::MetadataRecord record;
  record.mutable_remove_topic()->set_topic_id(id.ToBytes());
  return record;
}

std::optional<BrokerId> FindBrokerNeedingRoom(const Topic& topic, const ReplicaReports& reports) {
  for (const Partition& partition : topic.partitions) {
    for (const PartitionReplica& replica : partition.replicas) {
      if (reports.NeedsRoom(replica.broker, replica.directory)) return replica.broker;
    }
  }
  return std::nullopt;
}

Batches PurgeDueTopics(const MetadataImage& image, const ReplicaReports& reports, Now now) {
  if (image.deleted_topics().empty()) return {};
  const Duration retention = DeletedTopicPolicy::Of(image.ClusterConfigs()).retention;
  const bool is_room_needed = reports.IsRoomNeeded();
  BatchBuilder builder(now.wall);
  for (const auto& [unix_ms, id] : image.deleted_topics()) {
    const bool has_expired = unix_ms <= now.wall.unix_millis() - retention.milliseconds();
    if (!has_expired && !is_room_needed) break;
    if (has_expired || FindBrokerNeedingRoom(*image.FindTopic(id), reports))
      builder.Add(PurgeRecord(id));
  }
  return builder.Take();
}

void PurgeForNewPartitions(const MetadataImage& image, Now now, Batches& batches) {
  size_t created = 0;
  for (const v1::MetadataBatch& batch : batches)
    created += static_cast<size_t>(
        std::ranges::count_if(batch.records(), &v1::MetadataRecord::has_partition));
  const size_t kept = DeletedTopicPolicy::Of(image.ClusterConfigs()).kept_partitions;
  size_t purged = 0;
  BatchBuilder builder(now.wall);
  for (const auto& [unix_ms, id] : image.deleted_topics()) {
    const size_t size = image.FindTopic(id)->partitions.size();
    if (purged >= created || image.deleted_partition_count() - purged - size < kept) break;
    purged += size;
    builder.Add(PurgeRecord(id));
  }
  for (v1::MetadataBatch& batch : builder.Take()) batches.push_back(std::move(batch));
}

}  // namespace conclave::controller
