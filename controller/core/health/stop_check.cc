#include "controller/core/health/stop_check.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/demotion.h"
#include "common/data/metadata/offsets_topic.h"

namespace conclave::controller {
namespace {

// Why a partition needs the broker, most severe first.
enum class Need { kOnlyReplica, kOnlyInSync, kMinimum, kAlwaysMinimum, kDeletedTopic };

std::optional<Need> NeedOf(const MetadataImage& image, const Topic& topic,
                           const Partition& partition, BrokerId stopped,
                           const std::set<BrokerId>& away) {
  if (!partition.InIsr(stopped)) return std::nullopt;
  // A replica in a directory that is offline serves nobody.
  if (!image.FindBroker(stopped)->IsOnline(partition.DirectoryOn(stopped))) return std::nullopt;
  const auto others = static_cast<size_t>(
      std::count_if(partition.isr.begin(), partition.isr.end(), [&](BrokerId id) {
        const Broker* broker = image.FindBroker(id);
        return id != stopped && broker != nullptr && broker->IsEligible() && !away.contains(id);
      }));
  if (others == 0) return partition.replicas.size() == 1 ? Need::kOnlyReplica : Need::kOnlyInSync;
  const size_t minimum = EffectiveMinInsyncReplicas(topic.configs, partition.ReplicasForMinIsr());
  if (others >= minimum) return std::nullopt;
  return partition.ReplicasForMinIsr() <= minimum ? Need::kAlwaysMinimum : Need::kMinimum;
}

// Waiting does not bring a demoted replica back into the ISR.
BrokerId DemotedOutsideIsr(const MetadataImage& image, const Partition& partition) {
  for (const PartitionReplica& replica : partition.replicas) {
    if (!partition.InIsr(replica.broker) && image.IsEligible(replica.broker, partition) &&
        IsDemoted(image, partition, replica.broker))
      return replica.broker;
  }
  return kNoBroker;
}

void DescribeNeed(Need need, BrokerId broker, v1::HealthFinding& finding) {
  const std::string name = absl::StrCat("broker ", broker.value());
  const std::string wait =
      "Wait until 'conclave cluster health' does not list these partitions any more";
  switch (need) {
    case Need::kOnlyReplica:
      finding.set_problem(v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE);
      finding.set_what("these partitions would be offline");
      finding.set_cause(absl::StrCat(name, " has their only replica"));
      finding.set_lasts(true);
      finding.set_next_step(
          "Give them more replicas with 'conclave topic reassign NAME --replicas 3', or "
          "accept that nobody can use them until the broker is back");
      return;
    case Need::kDeletedTopic:
      finding.set_problem(v1::HEALTH_PROBLEM_DELETED_TOPIC_INCOMPLETE);
      finding.set_what("open transactions that have written to these deleted topics could not end");
      finding.set_cause(absl::StrCat("their partitions need the replica on ", name));
      finding.set_lasts(true);
      finding.set_next_step(
          "Check 'conclave transaction list', or run 'conclave topic delete NAME --purge --id ID' "
          "for "
          "them");
      return;
    case Need::kOnlyInSync:
      finding.set_problem(v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE);
      finding.set_what("these partitions would be offline");
      finding.set_cause(absl::StrCat(name, " has their only replica that is in sync"));
      finding.set_next_step(wait);
      return;
    case Need::kMinimum:
      finding.set_problem(v1::HEALTH_PROBLEM_PARTITIONS_UNDER_MINIMUM);
      finding.set_what("these partitions would refuse records with acks=all");
      finding.set_cause(absl::StrCat("without ", name,
                                     ", fewer replicas than min.insync.replicas would be in sync"));
      finding.set_next_step(wait);
      return;
    case Need::kAlwaysMinimum:
      finding.set_problem(v1::HEALTH_PROBLEM_PARTITIONS_UNDER_MINIMUM);
      finding.set_what("these partitions would refuse records with acks=all");
      finding.set_cause(
          "they need all their replicas, because they have no more than "
          "min.insync.replicas");
      finding.set_lasts(true);
      finding.set_next_step(
          "Give them another replica with 'conclave topic reassign NAME --replicas N', lower their "
          "min.insync.replicas, or accept that producers wait until the broker is back");
      return;
  }
}

}  // namespace

absl::StatusOr<std::vector<v1::HealthFinding>> FindObstaclesToStop(const MetadataImage& image,
                                                                   BrokerId broker,
                                                                   const std::set<BrokerId>& away) {
  if (image.FindBroker(broker) == nullptr) {
    return MakeError(v1::BROKER_ID_NOT_REGISTERED, "there is no broker ", broker.value(),
                     "; see 'conclave broker list'");
  }
  std::map<std::pair<Need, BrokerId>, std::map<std::string, std::vector<int32_t>>> needed;
  for (const PartitionId& id : image.PartitionsOn(broker)) {
    const Topic& topic = *image.FindTopicIncludingDeleted(id.topic);
    // A transaction waits for the partitions of a deleted topic, because they need its markers.
    if (topic.deletion && image.FindTopic(kTransactionStateTopic) == nullptr) continue;
    const Partition& partition = *image.FindPartition(id);
    auto need = NeedOf(image, topic, partition, broker, away);
    if (topic.deletion && (need == Need::kOnlyReplica || need == Need::kAlwaysMinimum))
      need = Need::kDeletedTopic;
    if (need)
      needed[{*need, DemotedOutsideIsr(image, partition)}][topic.name].push_back(id.index.value());
  }
  std::vector<v1::HealthFinding> findings;
  for (const auto& [reason, topics] : needed) {
    const auto [need, demoted] = reason;
    v1::HealthFinding& finding = findings.emplace_back();
    DescribeNeed(need, broker, finding);
    if (need == Need::kMinimum && demoted != kNoBroker) {
      finding.set_cause(absl::StrCat("their replica on broker ", demoted.value(),
                                     " is demoted, so it is not in sync"));
      finding.set_next_step(HowToEndDemotion(image, demoted));
      finding.set_lasts(IsDemotedByOperator(image, demoted));
    }
    for (const auto& [topic, indexes] : topics) {
      v1::TopicPartitions& partitions = *finding.add_partitions();
      partitions.set_topic(topic);
      partitions.mutable_partitions()->Add(indexes.begin(), indexes.end());
    }
  }
  return findings;
}

}  // namespace conclave::controller
