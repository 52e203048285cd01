#include "controller/core/placement/offsets_topic_growth.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "common/data/config/replication_factor.h"
#include "common/data/metadata/offsets_topic.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/placement/directory_chooser.h"
#include "controller/core/placement/reassign_partitions.h"

namespace conclave::controller {

namespace {

OffsetsTopicGrowth Grow(const Topic* topic, const MetadataImage& image,
                        const ReplicaReports& reports, Random& random, Now now) {
  OffsetsTopicGrowth growth;
  if (topic == nullptr) return growth;
  std::map<int32_t, v1::ReassignPartitionsRequest> by_replicas;
  for (int32_t index = 0; index < std::ssize(topic->partitions); ++index) {
    const Partition& partition = topic->partitions[static_cast<size_t>(index)];
    const auto possible = std::ranges::count_if(image.brokers(), [&](const auto& broker) {
      // A broker that is leaving does not count, because no other broker might be free to take its
      // replica.
      return !IsBeingEmptied(image, broker.second) &&
             (partition.HasReplica(broker.first) || broker.second.IsEligible());
    });
    const int32_t wanted = std::min(kDefaultReplicationFactor, static_cast<int32_t>(possible));
    if (std::ssize(partition.replicas) >= wanted) continue;
    if (partition.leader == kNoBroker || !partition.removing.empty()) {
      growth.is_complete = false;
    } else {
      by_replicas[wanted].add_partitions(index);
    }
  }
  for (auto& [replicas, request] : by_replicas) {
    request.set_topic(topic->name);
    request.set_replication_factor(replicas);
    auto change = ReassignPartitions(image, reports, request, random, now, v1::MOVE_REASON_REPAIR);
    CHECK(change.ok()) << "the brokers were counted wrongly: " << change.status();
    for (v1::MetadataBatch& batch : change->batches) growth.batches.push_back(std::move(batch));
  }
  return growth;
}

}  // namespace

OffsetsTopicGrowth GrowOffsetsTopic(const MetadataImage& image, const ReplicaReports& reports,
                                    Random& random, Now now) {
  OffsetsTopicGrowth all;
  for (const std::string_view name : kInternalTopics) {
    OffsetsTopicGrowth one = Grow(image.FindTopic(name), image, reports, random, now);
    for (v1::MetadataBatch& batch : one.batches) all.batches.push_back(std::move(batch));
    all.is_complete = all.is_complete && one.is_complete;
  }
  return all;
}

}  // namespace conclave::controller
