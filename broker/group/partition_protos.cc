#include "broker/group/partition_protos.h"

#include <optional>

#include "common/base/error/error.h"
#include "common/base/types/ids.h"

namespace conclave::group {

absl::StatusOr<PartitionId> LocatePartition(const TopicView& topics, const std::string& topic,
                                            const std::string& topic_id, int32_t partition) {
  if (partition < 0) {
    return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "there is no partition ", partition,
                     " of topic ", topic);
  }
  if (!topic_id.empty()) {
    const auto id = TopicId::FromBytes(topic_id);
    if (id && !id->IsNone()) return PartitionId{*id, PartitionIndex(partition)};
    return MakeError(v1::INVALID_REQUEST, "the id given for topic ", topic,
                     " does not have 16 bytes");
  }
  const TopicInfo* found = topics.Find(topic);
  if (found != nullptr) return PartitionId{found->id, PartitionIndex(partition)};
  return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "topic ", topic,
                   " does not exist, or this broker does not know it yet");
}

v1::OwnedPartitions PartitionsToProto(const TopicView& topics, const PartitionSet& partitions) {
  v1::OwnedPartitions out;
  v1::GroupTopicPartitions* topic = nullptr;
  std::optional<TopicId> id;
  for (const PartitionId& partition : partitions) {
    if (id != partition.topic) {
      id = partition.topic;
      topic = out.add_topics();
      topic->set_topic_id(id->ToBytes());
      if (const TopicView::Named* named = topics.Find(*id)) topic->set_topic(named->name);
    }
    topic->add_partitions(partition.index.value());
  }
  return out;
}

PartitionSet PartitionsFromProto(const TopicView& topics, const v1::OwnedPartitions& owned) {
  PartitionSet partitions;
  for (const v1::GroupTopicPartitions& topic : owned.topics()) {
    for (const int32_t number : topic.partitions()) {
      const auto partition = LocatePartition(topics, topic.topic(), topic.topic_id(), number);
      if (partition.ok()) partitions.insert(*partition);
    }
  }
  return partitions;
}

v1::CommittedOffset OffsetToProto(const TopicView& topics, const PartitionId& partition,
                                  const StoredOffset* offset) {
  v1::CommittedOffset out;
  out.set_topic_id(partition.topic.ToBytes());
  out.set_partition(partition.index.value());
  const TopicView::Named* named = topics.Find(partition.topic);
  if (named != nullptr) out.set_topic(named->name);
  out.set_leader_epoch(-1);
  if (offset == nullptr) return out;
  if (named == nullptr) out.set_topic(offset->topic);
  out.set_offset(offset->offset.value());
  if (offset->leader_epoch) {
    out.set_leader_epoch(offset->leader_epoch->value());
  } else {
    out.clear_leader_epoch();
  }
  out.set_metadata(offset->metadata);
  return out;
}

}  // namespace conclave::group
