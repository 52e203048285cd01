#include "controller/bucket/unset_check.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/topic.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/metadata_records.pb.h"

namespace conclave::controller {
namespace {

// Names the follower that has the most bytes more than its leader. Returns "" if there is none.
std::string AdviceOnLongerLogs(const MetadataImage& image, const BrokerAnswers& brokers) {
  std::map<PartitionId, std::map<BrokerId, uint64_t>> sizes;
  for (const auto& [broker, answer] : brokers) {
    if (!answer.ok()) continue;
    for (const v1::LogDescription& log : answer->logs())
      sizes[{TopicId::FromBytes(log.topic_id()).value_or(TopicId()),
             PartitionIndex(log.partition())}][broker] = log.size_bytes();
  }
  uint64_t most = 0;
  std::string advice;
  for (auto& [id, of_broker] : sizes) {
    const Partition* partition = image.FindPartition(id);
    if (partition == nullptr ||
        !PartitionTier::Of(image, *image.FindTopic(id.topic), id.index).HasRecords())
      continue;
    const uint64_t of_leader = of_broker[partition->leader];
    for (const auto& [broker, size] : of_broker) {
      if (size <= of_leader + most) continue;
      most = size - of_leader;
      advice = absl::StrCat(
          ". Each partition then keeps only what its leader has on its disk. Broker ",
          broker.value(), " has ", most, " bytes more of ", image.FindTopic(id.topic)->name, "-",
          id.index.value(), "; to keep such records, first make that broker the leader");
    }
  }
  return advice;
}

}  // namespace

absl::Status CheckUnsetLosesNothing(const MetadataImage& image, const BrokerAnswers& brokers) {
  std::set<PartitionId> served;
  for (const auto& [broker, answer] : brokers) {
    for (int i = 0; answer.ok() && i < answer->logs_size(); ++i) {
      const v1::LogDescription& log = answer->logs(i);
      const PartitionId id{TopicId::FromBytes(log.topic_id()).value_or(TopicId()),
                           PartitionIndex(log.partition())};
      const Partition* partition = image.FindPartition(id);
      if (log.leader() && partition != nullptr && partition->leader == broker) served.insert(id);
    }
  }
  absl::Status result;
  image.bucket().ForEachTier([&](const PartitionId& id, const v1::TierPointer&) {
    if (!result.ok()) return;
    const Topic& topic = *image.FindTopic(id.topic);
    const PartitionTier tier = PartitionTier::Of(image, topic, id.index);
    // A replica leads only after it has downloaded the backup.
    const bool may_be_loading =
        tier.is_outdated || (tier.start() < tier.end() && !served.contains(id));
    if (!tier.HasRecords() && !may_be_loading) return;
    result = MakeError(
        v1::POLICY_VIOLATION,
        absl::StrCat(
            "topic ", topic.name, " has records that may be only in the bucket. Wait until ",
            tier.HasRecords() ? "'conclave bucket status' shows no tiered or draining topic"
                              : "all its partitions are served",
            ", or accept their loss with --allow-deletion", AdviceOnLongerLogs(image, brokers)));
  });
  return result;
}

}  // namespace conclave::controller
