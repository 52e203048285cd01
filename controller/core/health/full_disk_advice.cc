#include "controller/core/health/full_disk_advice.h"

#include <algorithm>

#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/topic_name.h"

namespace conclave::controller {
namespace {

bool HasReplicaOn(const Topic& topic, BrokerId broker) {
  return std::ranges::any_of(topic.partitions, [broker](const Partition& partition) {
    return std::ranges::any_of(partition.replicas, [broker](const PartitionReplica& replica) {
      return replica.broker == broker;
    });
  });
}

}  // namespace

std::string FullDiskAdvice(const MetadataImage& image, BrokerId broker) {
  bool has_retention = false;
  bool has_compaction = false;
  bool has_deleted = false;
  bool has_tiered = false;
  for (const auto& [id, topic] : image.topics_including_deleted()) {
    if (IsInternalTopicName(topic->name) || !HasReplicaOn(*topic, broker)) continue;
    has_tiered |=
        !topic->deletion && PartitionTier::Of(image, *topic, PartitionIndex(0)).LimitsDeletion();
    const auto policy = topic->configs.find("cleanup.policy");
    const bool only_compacted = policy != topic->configs.end() && policy->second == "compact";
    (topic->deletion ? has_deleted : only_compacted ? has_compaction : has_retention) = true;
  }
  std::string advice =
      "Free some space, or move partitions to other brokers with 'conclave topic reassign'. Old "
      "logs in the disk's folders damaged/, stray/ and set-aside/ use space, too";
  if (has_deleted) {
    advice +=
        ". 'conclave topic list --deleted' shows deleted topics that still use space, and "
        "'conclave topic delete NAME --purge --id ID' removes one for good";
  }
  if (has_retention) {
    advice +=
        ". To delete old records, shorten the retention with 'conclave topic alter NAME --set "
        "retention.ms=… --allow-deletion'";
  }
  if (has_tiered) {
    advice +=
        ". While the bucket fails, that frees nothing in tiered topics. Then use other topics, add "
        "a disk, or give up a topic with 'conclave topic delete NAME --purge'";
  }
  if (has_compaction) {
    advice +=
        ". Retention does not shrink topics with cleanup.policy=compact. The broker compacts them "
        "now, except for records that are younger than min.compaction.lag.ms";
  }
  return advice;
}

}  // namespace conclave::controller
