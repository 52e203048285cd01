#include "common/data/metadata/delta.h"

#include <cstdint>
#include <utility>

#include "common/data/metadata/bucket_state.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition_tier.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave {
namespace {

// Calls `differs` for each key that is in only one of the maps or has different values.
template <class Map, class Function>
void ForEachDifference(const Map& before, const Map& after, Function differs) {
  for (const auto& [key, value] : before) {
    const auto found = after.find(key);
    if (found == after.end() || !(found->second == value)) differs(key);
  }
  for (const auto& [key, value] : after) {
    if (!before.contains(key)) differs(key);
  }
}

void CompareTopics(const Topic* before, const Topic& after, MetadataDelta& delta) {
  for (size_t i = 0; i < after.partitions.size(); ++i) {
    if (before != nullptr && i < before->partitions.size() &&
        before->partitions[i] == after.partitions[i]) {
      continue;
    }
    delta.partitions.insert({after.id, PartitionIndex(static_cast<int32_t>(i))});
  }
  if (before == nullptr ? !after.configs.empty() : before->configs != after.configs) {
    delta.topic_configs.insert(after.id);
  }
}

}  // namespace

bool MetadataDelta::empty() const { return *this == MetadataDelta(); }

void MetadataDelta::TopicCreated(TopicId id, std::string name) {
  created_topics.emplace(id, std::move(name));
}

void MetadataDelta::TopicRenamed(TopicId id, std::string old_name) {
  renamed_topics.emplace(id, std::move(old_name));
  topic_configs.insert(id);
}

void MetadataDelta::TopicPurged(TopicId id, std::string name) {
  if (const auto renamed = renamed_topics.extract(id)) name = renamed.mapped();
  partitions.erase(partitions.lower_bound({id, PartitionIndex(0)}),
                   partitions.upper_bound({id, PartitionIndex(INT32_MAX)}));
  tiers.erase(tiers.lower_bound({id, PartitionIndex(0)}),
              tiers.upper_bound({id, PartitionIndex(INT32_MAX)}));
  topic_configs.erase(id);
  if (created_topics.erase(id) == 0) purged_topics.emplace(id, std::move(name));
}

void MetadataDelta::Merge(const MetadataDelta& later) {
  cluster_changed |= later.cluster_changed;
  producer_ids_changed |= later.producer_ids_changed;
  bucket_changed |= later.bucket_changed;
  brokers.insert(later.brokers.begin(), later.brokers.end());
  broker_configs.insert(later.broker_configs.begin(), later.broker_configs.end());
  for (const auto& [id, name] : later.purged_topics) TopicPurged(id, name);
  for (const auto& [id, name] : later.created_topics) TopicCreated(id, name);
  for (const auto& [id, name] : later.renamed_topics) TopicRenamed(id, name);
  partitions.insert(later.partitions.begin(), later.partitions.end());
  tiers.insert(later.tiers.begin(), later.tiers.end());
  topic_configs.insert(later.topic_configs.begin(), later.topic_configs.end());
}

MetadataDelta DeltaBetween(const MetadataImage& before, const MetadataImage& after) {
  MetadataDelta delta;
  delta.cluster_changed = before.cluster_id() != after.cluster_id();
  delta.producer_ids_changed = before.next_producer_id() != after.next_producer_id();
  ForEachDifference(before.brokers(), after.brokers(),
                    [&](BrokerId id) { delta.brokers.insert(id); });
  ForEachDifference(before.broker_configs(), after.broker_configs(),
                    [&](const std::string& name) { delta.broker_configs.insert(name); });
  for (const auto& [id, topic] : before.topics_including_deleted()) {
    if (after.FindTopicIncludingDeleted(id) == nullptr) delta.TopicPurged(id, topic->name);
  }
  for (const auto& [id, topic] : after.topics_including_deleted()) {
    const Topic* old = before.FindTopicIncludingDeleted(id);
    if (old == nullptr) delta.TopicCreated(id, topic->name);
    if (old != nullptr && old->name != topic->name) delta.TopicRenamed(id, old->name);
    CompareTopics(old, *topic, delta);
    if (before.links().CopyingLinkOf(id) != after.links().CopyingLinkOf(id))
      delta.topic_configs.insert(id);
  }
  delta.bucket_changed = ChangesTiers(before.bucket().record(), after.bucket().record()) ||
                         BucketOwnerOf(before) != BucketOwnerOf(after);
  after.bucket().ForEachTier([&](const PartitionId& id, const v1::TierPointer& pointer) {
    if (pointer.SerializeAsString() != before.bucket().PointerOf(id).SerializeAsString())
      delta.tiers.insert(id);
  });
  return delta;
}

}  // namespace conclave
