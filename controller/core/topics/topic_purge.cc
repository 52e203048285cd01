#include "controller/core/topics/topic_purge.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/data/config/deleted_topic_policy.h"
#include "common/data/metadata/partition_tier.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/deleted_topics.h"

namespace conclave::controller {

v1::MetadataRecord PurgeRecord(TopicId id, const std::string& reason) {
  // The brokers then delete the records with DeletionReason::kTopicPurged.
  v1::MetadataRecord record;
  record.mutable_remove_topic()->set_topic_id(id.ToBytes());
  record.mutable_remove_topic()->set_reason(reason);
  return record;
}

std::optional<BrokerId> FindBrokerNeedingRoom(const MetadataImage& image, const Topic& topic,
                                              const ReplicaReports& reports) {
  if (HasRecordsInBucket(image, topic)) return std::nullopt;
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
    const Topic& topic = *image.FindTopicIncludingDeleted(id);
    if (AwaitsOperator(image, *topic.deletion)) continue;
    if (has_expired) {
      builder.Add(PurgeRecord(id, absl::StrCat(kDeletedTopicRetentionKey, " has passed")));
    } else if (const auto broker = FindBrokerNeedingRoom(image, topic, reports)) {
      builder.Add(
          PurgeRecord(id, absl::StrCat("a disk of broker ", broker->value(), " needs the room")));
    }
  }
  return builder.Take();
}

void PurgeForNewPartitions(const MetadataImage& image, const MayPurge& may_purge, Now now,
                           Batches& batches) {
  size_t created = 0;
  for (const v1::MetadataBatch& batch : batches)
    created += static_cast<size_t>(
        std::ranges::count_if(batch.records(), &v1::MetadataRecord::has_partition));
  const size_t kept = DeletedTopicPolicy::Of(image.ClusterConfigs()).kept_partitions;
  size_t purged = 0;
  BatchBuilder builder(now.wall);
  for (const auto& [unix_ms, id] : image.deleted_topics()) {
    if (purged >= created) break;
    const Topic& topic = *image.FindTopicIncludingDeleted(id);
    if (image.deleted_partition_count() - purged - topic.partitions.size() < kept) break;
    if (AwaitsOperator(image, *topic.deletion) || !may_purge(topic.deletion->name)) continue;
    purged += topic.partitions.size();
    builder.Add(PurgeRecord(id, "new partitions need the room"));
  }
  for (v1::MetadataBatch& batch : builder.Take()) batches.push_back(std::move(batch));
}

}  // namespace conclave::controller
