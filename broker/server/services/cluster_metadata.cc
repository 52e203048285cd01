#include "broker/server/services/cluster_metadata.h"

#include <algorithm>
#include <map>
#include <string>

#include "common/base/error/error.h"

namespace conclave::broker {
namespace {

// A request may name a topic by its name and by its id.
constexpr int kMaxMentions = 2;

// Returns the topics of which the broker leads a partition that is not unconfirmed.
std::set<TopicId> ServedTopics(const MetadataImage& image, const BrokerConnectivity& contact) {
  std::set<TopicId> topics;
  for (const PartitionId& id : image.PartitionsLedBy(contact.self)) {
    if (!contact.unconfirmed.contains(id)) topics.insert(id.topic);
  }
  return topics;
}

absl::Status MayBeOutdated(BrokerId broker, const std::string& topic) {
  return MakeError(v1::NOT_READY, "broker ", broker.value(),
                   " has lost contact with the cluster, so its metadata of topic \"", topic,
                   "\" may be outdated; ask another broker");
}

absl::Status TopicNotInMetadata(const std::string& topic) {
  return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "topic \"", topic,
                   "\" does not exist, or this broker has not received its metadata "
                   "yet; 'conclave topic create' creates a topic");
}

absl::Status IdNotInMetadata(TopicId id) {
  return MakeError(v1::UNKNOWN_TOPIC_ID, "no topic has the id ", id.ToString(),
                   ". It was deleted, or this broker does not know it yet");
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

bool IsCutOff(const MetadataImage& image, const BrokerConnectivity& contact) {
  if (contact.unconfirmed.empty() && !contact.misses_leaders) return false;
  return std::ranges::none_of(image.PartitionsLedBy(contact.self), [&](const PartitionId& id) {
    return !contact.unconfirmed.contains(id) && image.FindPartition(id)->isr.size() > 1;
  });
}

v1::GetMetadataResponse ClusterMetadata(
    const MetadataImage& image, const v1::GetMetadataRequest& request,
    const BrokerConnectivity& contact, std::string_view listener,
    const std::function<bool(const std::string&)>& may_describe) {
  v1::GetMetadataResponse response;
  response.set_cluster_id(image.cluster_id().ToBytes());
  response.set_metadata_index(image.position().index.value());
  const bool is_cut_off = IsCutOff(image, contact);
  const std::set<TopicId> served = is_cut_off ? ServedTopics(image, contact) : std::set<TopicId>();
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.fenced || (id == contact.self && is_cut_off && served.empty())) continue;
    if (broker.EndpointOf(listener).empty()) continue;
    v1::BrokerEndpoint* endpoint = response.add_brokers();
    endpoint->set_broker_id(id.value());
    endpoint->set_endpoint(broker.EndpointOf(listener));
    endpoint->set_rack(broker.rack);
  }
  std::map<TopicId, int> mentions;
  const auto add = [&](const std::string& name, const Topic* topic) {
    v1::TopicMetadata* metadata = response.add_topics();
    if (topic != nullptr && may_describe && !may_describe(name)) {
      metadata->set_name(name);
      metadata->mutable_error()->set_code(v1::TOPIC_AUTHORIZATION_FAILED);
      return;
    }
    // Otherwise a small request could cause a huge response.
    if (topic != nullptr && ++mentions[topic->id] > kMaxMentions) {
      metadata->set_name(name);
      *metadata->mutable_error() =
          ErrorFromStatus(MakeError(v1::INVALID_REQUEST, "the request names this topic too often"));
      return;
    }
    if (topic != nullptr && (!is_cut_off || served.contains(topic->id))) {
      return FillTopic(*topic, contact.unconfirmed, metadata);
    }
    metadata->set_name(name);
    *metadata->mutable_error() =
        ErrorFromStatus(is_cut_off ? MayBeOutdated(contact.self, name) : TopicNotInMetadata(name));
  };
  if (request.all_topics()) {
    for (const auto& [id, topic] : image.topics_including_deleted()) {
      if (!topic->deletion) add(topic->name, &*topic);
    }
  } else {
    for (const std::string& name : request.topics()) add(name, image.FindTopic(name));
  }
  for (const std::string& bytes : request.topic_ids()) {
    const TopicId id = TopicId::FromBytes(bytes).value_or(TopicId());
    const Topic* topic = image.FindTopicById(id);
    add(topic == nullptr ? "" : topic->name, topic);
    v1::TopicMetadata& added = *response.mutable_topics()->rbegin();
    added.set_topic_id(bytes);
    if (topic == nullptr && !is_cut_off)
      *added.mutable_error() = ErrorFromStatus(IdNotInMetadata(id));
  }
  return response;
}

}  // namespace conclave::broker
