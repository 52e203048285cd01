#include "broker/server/cluster_metadata.h"

#include "absl/strings/str_cat.h"
#include "common/error/error.h"

namespace conclave::broker {
namespace {

// Returns the broker that leads exactly the partitions in `unconfirmed`, or kNoBroker.
BrokerId BrokerThatServesNothing(const MetadataImage& image,
                                 const std::set<PartitionId>& unconfirmed) {
  const Partition* first =
      unconfirmed.empty() ? nullptr : image.FindPartition(*unconfirmed.begin());
  return first != nullptr && image.PartitionsLedBy(first->leader) == unconfirmed ? first->leader
                                                                                 : kNoBroker;
}

void FillTopic(const Topic& topic, const std::set<PartitionId>& unconfirmed,
               v1::TopicMetadata* metadata) {
  metadata->set_name(topic.name);
  metadata->set_topic_id(topic.id.ToBytes());
  for (size_t i = 0; i < topic.partitions.size(); ++i) {
    const Partition& partition = topic.partitions[i];
    v1::PartitionMetadata* partition_metadata = metadata->add_partitions();
    partition_metadata->set_partition(static_cast<int32_t>(i));
    const bool is_known =
        !unconfirmed.contains({topic.id, PartitionIndex(static_cast<int32_t>(i))});
    partition_metadata->set_leader((is_known ? partition.leader : kNoBroker).value());
    partition_metadata->set_leader_epoch(partition.leader_epoch.value());
    for (const PartitionReplica& replica : partition.replicas) {
      partition_metadata->add_replicas(replica.broker.value());
    }
    for (const BrokerId member : partition.isr) partition_metadata->add_isr(member.value());
  }
}

}  // namespace

v1::GetMetadataResponse ClusterMetadata(const MetadataImage& image,
                                        const v1::GetMetadataRequest& request,
                                        const std::set<PartitionId>& unconfirmed) {
  v1::GetMetadataResponse response;
  response.set_cluster_id(image.cluster_id().ToBytes());
  response.set_metadata_index(image.position().index.value());
  const BrokerId left_out = BrokerThatServesNothing(image, unconfirmed);
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.fenced || id == left_out) continue;
    v1::BrokerEndpoint* endpoint = response.add_brokers();
    endpoint->set_broker_id(id.value());
    endpoint->set_endpoint(broker.endpoint);
  }
  if (request.all_topics()) {
    for (const auto& [id, topic] : image.topics())
      FillTopic(*topic, unconfirmed, response.add_topics());
    return response;
  }
  for (const std::string& name : request.topics()) {
    v1::TopicMetadata* metadata = response.add_topics();
    if (const Topic* topic = image.FindTopic(std::string_view(name))) {
      FillTopic(*topic, unconfirmed, metadata);
      continue;
    }
    metadata->set_name(name);
    *metadata->mutable_error() = ErrorFromStatus(
        MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION,
                  absl::StrCat("topic \"", name,
                               "\" does not exist, or this broker has not received its metadata "
                               "yet; 'conclave topic create' creates a topic")));
  }
  return response;
}

}  // namespace conclave::broker
