#include "controller/bucket/unset_check.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/topic.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/health.pb.h"

namespace conclave::controller {
namespace {

PartitionId PartitionOfLog(const v1::LogDescription& log) {
  return {TopicId::FromBytes(log.topic_id()).value_or(TopicId()), PartitionIndex(log.partition())};
}

// Returns advice for the tiered partition whose replicas differ most in size. Returns "" if there
// is none.
std::string AdviceOnLongerLogs(const MetadataImage& image, const BrokerAnswers& brokers) {
  std::map<PartitionId, std::set<std::pair<uint64_t, BrokerId>>> sizes;
  for (const auto& [broker, answer] : brokers) {
    if (!answer.ok()) continue;
    for (const v1::LogDescription& log : answer->logs())
      sizes[PartitionOfLog(log)].emplace(log.size_bytes(), broker);
  }
  // While the bucket lacks objects, no replica may leave; see MayRemoveLastCopy(). Only a leader's
  // log start makes other replicas delete records, so the longest log is safe while it leads.
  const char* const steps =
      image.bucket().record().is_incomplete()
          ? "first make that broker the leader: name it first in 'conclave topic reassign --to', "
            "and run 'conclave topic elect-leader --preferred'. Then unset the bucket, at once "
            "make that "
            "broker the only replica, and add the others afterwards"
          : "first make that broker the only replica with 'conclave topic reassign', and add the "
            "others afterwards";
  uint64_t most = 0;
  std::string advice;
  for (const auto& [id, replicas] : sizes) {
    const uint64_t difference = replicas.rbegin()->first - replicas.begin()->first;
    if (difference <= most || image.FindPartition(id) == nullptr) continue;
    const Topic& topic = *image.FindTopicIncludingDeleted(id.topic);
    if (!PartitionTier::Of(image, topic, id.index).HasRecords()) continue;
    most = difference;
    advice = absl::StrCat(
        ". Only records that all replicas have on their disks are then safe. Broker ",
        replicas.rbegin()->second.value(), " has ", most, " bytes more of ", topic.name, "-",
        id.index.value(), " than another one. To keep such records, ", steps);
  }
  return advice;
}

std::string RemedyFor(const Topic& topic, const PartitionTier& tier) {
  if (topic.deletion)
    return "It is deleted; remove it for good with 'conclave topic delete NAME --purge --id ID'";
  return tier.HasRecords() ? "Wait until 'conclave bucket status' shows no tiered or draining topic"
                           : "Wait until all its partitions are served";
}

}  // namespace

absl::Status CheckUnsetLosesNothing(const MetadataImage& image, const BrokerAnswers& brokers) {
  std::set<PartitionId> served;
  for (const auto& [broker, answer] : brokers) {
    // A leader may still need the outcome of a transaction from the bucket.
    if (!answer.ok() || std::ranges::any_of(answer->bucket().uploads(), &v1::UploadReport::loading))
      continue;
    for (int i = 0; i < answer->logs_size(); ++i) {
      const v1::LogDescription& log = answer->logs(i);
      const PartitionId id = PartitionOfLog(log);
      const Partition* partition = image.FindPartition(id);
      if (log.leader() && partition != nullptr && partition->leader == broker) served.insert(id);
    }
  }
  absl::Status result;
  image.bucket().ForEachTier([&](const PartitionId& id, const v1::TierPointer&) {
    if (!result.ok()) return;
    const Topic& topic = *image.FindTopicIncludingDeleted(id.topic);
    const PartitionTier tier = PartitionTier::Of(image, topic, id.index);
    // A replica leads only after it has downloaded the backup.
    const bool may_be_loading =
        tier.is_outdated || (tier.start() < tier.end() && !served.contains(id));
    if (!tier.HasRecords() && !may_be_loading) return;
    result = MakeError(v1::POLICY_VIOLATION, "topic ", topic.name,
                       " has records that may be only in the bucket. ", RemedyFor(topic, tier),
                       ", or accept their loss with --allow-deletion",
                       AdviceOnLongerLogs(image, brokers));
  });
  return result;
}

}  // namespace conclave::controller
