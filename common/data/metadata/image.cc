#include "common/data/metadata/image.h"

#include <utility>

#include "common/data/config/topic_defaults.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/metadata/topic_name.h"

namespace conclave {
namespace {

using PartitionSets = std::map<BrokerId, CopyOnWrite<std::set<PartitionId>>>;

const std::set<PartitionId>& FindSet(const PartitionSets& sets, BrokerId broker) {
  static const auto* const kEmpty = new std::set<PartitionId>();
  const auto found = sets.find(broker);
  return found == sets.end() ? *kEmpty : *found->second;
}

// Removes the partition from the broker's set. Also removes an empty set, so that the map does not
// keep brokers that are gone.
void EraseFrom(PartitionSets& sets, BrokerId broker, const PartitionId& id) {
  const auto found = sets.find(broker);
  if (found == sets.end()) return;
  found->second.Edit().erase(id);
  if (found->second->empty()) sets.erase(found);
}

const ConfigMap& FindConfigs(const std::map<std::string, ConfigMap>& all, const std::string& name) {
  static const auto* const kEmpty = new ConfigMap();
  const auto found = all.find(name);
  return found == all.end() ? *kEmpty : found->second;
}

}  // namespace

const ConfigMap& MetadataImage::ClusterConfigs() const { return FindConfigs(broker_configs(), ""); }

const ConfigMap& MetadataImage::ConfigsOf(BrokerId broker) const {
  return FindConfigs(broker_configs(), ToString(broker));
}

const ConfigMap& MetadataImage::ConfigsOfGroup(const std::string& group) const {
  return FindConfigs(group_configs(), group);
}

ConfigMap MetadataImage::DefaultsOfTopic(std::string_view topic) const {
  const ConfigMap defaults = TopicDefaultsOf(ClusterConfigs());
  return IsInternalTopicName(topic) ? DefaultsOfInternalTopics(defaults) : defaults;
}

const Broker* MetadataImage::FindBroker(BrokerId id) const {
  const auto found = contents_.brokers.find(id);
  return found == contents_.brokers.end() ? nullptr : &found->second;
}

const Topic* MetadataImage::FindTopicIncludingDeleted(TopicId id) const {
  const auto found = topics_including_deleted().find(id);
  return found == topics_including_deleted().end() ? nullptr : &*found->second;
}

const Topic* MetadataImage::FindTopicById(TopicId id) const {
  const Topic* topic = FindTopicIncludingDeleted(id);
  return topic != nullptr && !topic->deletion ? topic : nullptr;
}

const Topic* MetadataImage::FindTopic(std::string_view name) const {
  const Topic* topic = FindColliding(name);
  return topic != nullptr && topic->name == name ? topic : nullptr;
}

const Topic* MetadataImage::FindColliding(std::string_view name) const {
  const auto found = topic_by_canonical_name_->find(CanonicalTopicName(name));
  return found == topic_by_canonical_name_->end() ? nullptr
                                                  : FindTopicIncludingDeleted(found->second);
}

const Partition* MetadataImage::FindPartition(const PartitionId& id) const {
  const Topic* topic = FindTopicIncludingDeleted(id.topic);
  if (topic == nullptr || id.index < PartitionIndex(0)) return nullptr;
  const auto index = static_cast<size_t>(id.index.value());
  return index < topic->partitions.size() ? &topic->partitions[index] : nullptr;
}

bool MetadataImage::IsEligible(BrokerId id, const Partition& partition) const {
  const Broker* broker = FindBroker(id);
  return broker != nullptr && broker->IsEligible() && broker->IsOnline(partition.DirectoryOn(id));
}

const std::set<PartitionId>& MetadataImage::PartitionsOn(BrokerId broker) const {
  return FindSet(partitions_on_, broker);
}

const std::set<PartitionId>& MetadataImage::PartitionsLedBy(BrokerId broker) const {
  return FindSet(partitions_led_by_, broker);
}

absl::Status MetadataImage::CheckSupportedBy(const Release& release) const {
  absl::Status supported = release.CheckSupports(required_level(), "the cluster");
  supported.Update(release.CheckSupports(feature_level(), "the cluster"));
  return supported;
}

bool operator==(const MetadataImage& a, const MetadataImage& b) {
  return a.contents_ == b.contents_;
}

void MetadataImage::PutBroker(Broker broker) {
  const BrokerId id = broker.id;
  contents_.brokers.insert_or_assign(id, std::move(broker));
}

void MetadataImage::RemoveBroker(BrokerId id) { contents_.brokers.erase(id); }

void MetadataImage::PutTopic(Topic topic) {
  for (size_t i = 0; i < topic.partitions.size(); ++i) {
    Index({topic.id, PartitionIndex(static_cast<int32_t>(i))}, topic.partitions[i]);
  }
  partition_count_ += topic.partitions.size();
  IndexName(topic);
  const TopicId id = topic.id;
  contents_.topics.Edit().emplace(id, std::move(topic));
}

Topic MetadataImage::TakeTopic(TopicId id) {
  Topic topic = std::move(contents_.topics.Edit().extract(id).mapped().Edit());
  for (size_t i = 0; i < topic.partitions.size(); ++i) {
    Unindex({id, PartitionIndex(static_cast<int32_t>(i))}, topic.partitions[i]);
  }
  partition_count_ -= topic.partitions.size();
  UnindexName(topic);
  return topic;
}

void MetadataImage::RenameTopic(TopicId id, std::string name,
                                std::optional<TopicDeletion> deletion) {
  Topic& topic = EditTopic(id);
  UnindexName(topic);
  topic.name = std::move(name);
  topic.deletion = std::move(deletion);
  IndexName(topic);
}

void MetadataImage::IndexName(const Topic& topic) {
  if (topic.deletion) {
    deleted_.Edit().emplace(topic.deletion->unix_ms, topic.id);
    deleted_partition_count_ += topic.partitions.size();
  } else {
    topic_by_canonical_name_.Edit().emplace(CanonicalTopicName(topic.name), topic.id);
  }
}

void MetadataImage::UnindexName(const Topic& topic) {
  if (topic.deletion) {
    deleted_.Edit().erase({topic.deletion->unix_ms, topic.id});
    deleted_partition_count_ -= topic.partitions.size();
  } else {
    topic_by_canonical_name_.Edit().erase(CanonicalTopicName(topic.name));
  }
}

void MetadataImage::PutPartition(const PartitionId& id, Partition partition) {
  CopyOnWriteVector<Partition>& partitions = EditTopic(id.topic).partitions;
  const auto index = static_cast<size_t>(id.index.value());
  if (index == partitions.size()) {
    partitions.push_back({});
    ++partition_count_;
    if (FindTopicIncludingDeleted(id.topic)->deletion) ++deleted_partition_count_;
    Index(id, partition);
  } else if (partition.replicas != partitions[index].replicas ||
             partition.IsMoving() != partitions[index].IsMoving()) {
    Unindex(id, partitions[index]);
    Index(id, partition);
  } else if (partition.leader != partitions[index].leader) {
    // Each set that is edited must be copied if another image shares it.
    EraseFrom(partitions_led_by_, partitions[index].leader, id);
    partitions_led_by_[partition.leader].Edit().insert(id);
  }
  partitions.Edit(index) = std::move(partition);
}

void MetadataImage::RemoveLastPartition(TopicId id) {
  CopyOnWriteVector<Partition>& partitions = EditTopic(id).partitions;
  Unindex({id, PartitionIndex(static_cast<int32_t>(partitions.size()) - 1)}, partitions.back());
  partitions.pop_back();
  --partition_count_;
  if (FindTopicIncludingDeleted(id)->deletion) --deleted_partition_count_;
}

void MetadataImage::Index(const PartitionId& id, const Partition& partition) {
  for (const PartitionReplica& replica : partition.replicas) {
    partitions_on_[replica.broker].Edit().insert(id);
  }
  partitions_led_by_[partition.leader].Edit().insert(id);
  if (partition.IsMoving()) moving_.Edit().insert(id);
}

void MetadataImage::Unindex(const PartitionId& id, const Partition& partition) {
  for (const PartitionReplica& replica : partition.replicas) {
    EraseFrom(partitions_on_, replica.broker, id);
  }
  EraseFrom(partitions_led_by_, partition.leader, id);
  if (partition.IsMoving()) moving_.Edit().erase(id);
}

}  // namespace conclave
