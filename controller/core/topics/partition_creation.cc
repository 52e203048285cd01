#include "controller/core/topics/partition_creation.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/history_mark.h"
#include "common/data/metadata/topic_name.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/unknown_topic.h"
#include "controller/core/placement/placement.h"
#include "controller/core/recovery/recovered_metadata.h"
#include "controller/core/topics/creation_limits.h"

namespace conclave::controller {
namespace {

absl::Status CheckCount(const MetadataImage& image, const Topic& topic, int64_t wanted) {
  const auto present = static_cast<int64_t>(topic.partitions.size());
  if (wanted < present) {
    return MakeError(v1::INVALID_PARTITIONS, "topic ", topic.name, " has ", present,
                     " partitions. The number cannot be reduced to ", wanted,
                     "; create another topic instead");
  }
  if (wanted - present > kMaxPartitionsPerRequest) {
    return MakeError(v1::INVALID_PARTITIONS, wanted - present,
                     " partitions cannot be added at once to topic ", topic.name, "; the limit is ",
                     kMaxPartitionsPerRequest);
  }
  // The folder of a log has the topic's name and the partition's number, in at most 255 bytes.
  constexpr int64_t kMaxPartitionsPerTopic = 100'000;
  if (wanted > present && wanted > kMaxPartitionsPerTopic) {
    return MakeError(v1::INVALID_PARTITIONS, "topic ", topic.name, " can have at most ",
                     kMaxPartitionsPerTopic, " partitions; use several topics");
  }
  return CheckRoomForPartitions(image, static_cast<size_t>(wanted - present));
}

}  // namespace

Partition NewPartition(const MetadataImage& image, const ReplicaReports& reports,
                       const std::vector<BrokerId>& brokers, bool is_placed_by_hand,
                       const ConfigMap& configs, DirectoryChooser& directories) {
  Partition partition;
  partition.is_placed_by_hand = is_placed_by_hand && image.feature_level() >= kBalanceLevel;
  for (BrokerId id : brokers) {
    const Broker& broker = *image.FindBroker(id);
    partition.replicas.push_back({id, directories.Choose(broker, id == brokers.front())});
    if (broker.IsEligible()) partition.isr.push_back(id);
  }
  partition.leader = partition.isr.front();
  std::vector<BrokerId> connected = partition.isr;
  std::erase_if(connected, [&](BrokerId id) { return reports.CannotReach(id, partition.leader); });
  // If no follower reaches the leader, all of them stay, because one of them will take over.
  if (connected.size() >= std::max<size_t>(EffectiveMinInsyncReplicas(configs, brokers.size()), 2))
    partition.isr = std::move(connected);
  // FLUSH_POLICY_QUORUM needs three logs, and a broker may have no disk space for a new log. The
  // partition therefore gets that policy later, when its leader reports that all in-sync replicas
  // have a log.
  partition.flush_policy =
      IsUnsyncedAcknowledged(configs) ? v1::FLUSH_POLICY_REPLICATED : v1::FLUSH_POLICY_FSYNC;
  return partition;
}

absl::StatusOr<std::vector<BrokerId>> ReadAssignment(const MetadataImage& image,
                                                     const v1::ReplicaAssignment& given,
                                                     size_t index, size_t replicas) {
  const auto invalid = [index](std::string why) {
    return MakeError(v1::INVALID_REPLICA_ASSIGNMENT, "the assignment of partition ", index, " ",
                     std::move(why));
  };
  if (given.broker_ids().empty()) return invalid("is empty");
  if (static_cast<size_t>(given.broker_ids_size()) != replicas) {
    return invalid(
        absl::StrCat("has ", given.broker_ids_size(), " replicas, but partition 0 has ", replicas));
  }
  std::vector<BrokerId> brokers;
  bool any_live = false;
  for (const int32_t id : given.broker_ids()) {
    const Broker* broker = image.FindBroker(BrokerId(id));
    if (broker == nullptr) {
      return invalid(absl::StrCat("contains broker ", id, ", which is not registered"));
    }
    if (IsBeingEmptied(image, *broker)) {
      return invalid(absl::StrCat("contains broker ", id, ", which is being decommissioned"));
    }
    if (std::ranges::count(brokers, broker->id) > 0) {
      return invalid(absl::StrCat("contains broker ", id, " twice"));
    }
    brokers.push_back(broker->id);
    any_live |= broker->IsEligible();
  }
  if (!any_live) return invalid("contains no active broker");
  return brokers;
}

absl::StatusOr<Change<v1::CreatePartitionsResponse>> CreatePartitions(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::CreatePartitionsRequest& request, Random& random, Now now) {
  const Topic* topic = image.FindTopic(request.topic());
  if (topic == nullptr) return UnknownTopic(request.topic());
  if (IsInternalTopicName(topic->name)) {
    return MakeError(v1::INVALID_TOPIC, "topic ", topic->name,
                     " belongs to the cluster; its number of partitions cannot be changed");
  }
  RETURN_IF_ERROR(CheckCount(image, *topic, request.partitions()));
  // The new partitions get as many replicas as the first partition. Replicas that a running
  // reassignment is removing do not count.
  const Partition& first = topic->partitions.front();
  const size_t replicas = first.replicas.size() - first.removing.size();
  Change<v1::CreatePartitionsResponse> change;
  change.response.set_topic_id(topic->id.ToBytes());
  change.response.set_partitions(request.partitions());
  change.response.set_replication_factor(static_cast<int32_t>(replicas));
  const size_t present = topic->partitions.size();
  const size_t added = static_cast<size_t>(request.partitions()) - present;
  if (added == 0) return change;
  Placement placement(image);
  if (placement.broker_count() == 0) {
    return MakeError(v1::INVALID_REPLICATION_FACTOR, "no broker is active; start one and retry");
  }
  std::vector<std::vector<BrokerId>> placed;
  for (const v1::ReplicaAssignment& given : request.assignments()) {
    ASSIGN_OR_RETURN(auto brokers, ReadAssignment(image, given, present + placed.size(), replicas));
    placed.push_back(std::move(brokers));
  }
  if (!placed.empty() && placed.size() != added) {
    return MakeError(v1::INVALID_REPLICA_ASSIGNMENT, "the request adds ", added,
                     " partitions, but has assignments for ", placed.size());
  }
  if (placed.empty() && replicas > placement.registered_count()) {
    return MakeError(v1::INVALID_REPLICATION_FACTOR, "the partitions of topic ", topic->name,
                     " have ", replicas, " replicas, but only ", placement.registered_count(),
                     " brokers are not being decommissioned; start more brokers");
  }
  if (request.validate_only()) return change;
  if (placed.empty()) placed = placement.Place(added, replicas, random, topic);
  DirectoryChooser directories(image, reports);
  BatchBuilder builder(now.wall);
  for (size_t i = 0; i < added; ++i) {
    Partition partition = NewPartition(image, reports, placed[i], !request.assignments().empty(),
                                       topic->configs, directories);
    // A recovery or a restore may have lost an earlier partition with this number. Brokers may
    // still have its logs, so the new partition must not use the same leader epochs.
    if (first.leader_epoch >= LeaderEpoch(kRecoveryEpochStep))
      partition.leader_epoch = FirstEpochAfterRecovery(image, first.leader_epoch);
    if (image.feature_level() >= kPartitionHistoryLevel)
      partition.first_epoch = partition.leader_epoch;
    v1::MetadataRecord record;
    *record.mutable_partition() =
        ToRecord({topic->id, PartitionIndex(static_cast<int32_t>(present + i))}, partition);
    builder.Add(std::move(record));
  }
  change.batches = builder.Take();
  return change;
}

}  // namespace conclave::controller
