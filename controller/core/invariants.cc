#include "controller/core/invariants.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/topic_defaults.h"
#include "common/data/metadata/partition_tier.h"

namespace conclave::controller {
namespace {

absl::Status Violation(const PartitionId& id, const std::string& what) {
  return absl::InternalError(absl::StrCat("partition ", ToString(id), ": ", what));
}

// A replica in an offline directory counts as fenced.
bool IsUnfenced(const MetadataImage& image, BrokerId id, const Partition& partition) {
  const Broker* broker = image.FindBroker(id);
  return broker != nullptr && !broker->fenced && broker->IsOnline(partition.DirectoryOn(id));
}

absl::Status CheckLeader(const MetadataImage& image, const PartitionId& id,
                         const Partition& partition) {
  if (partition.leader == kNoBroker) return absl::OkStatus();
  const auto& isr = partition.isr;
  if (std::count(isr.begin(), isr.end(), partition.leader) != 1) {
    return Violation(id, absl::StrCat("leader ", partition.leader.value(), " is not in sync"));
  }
  if (!IsUnfenced(image, partition.leader, partition)) {
    return Violation(id, absl::StrCat("leader ", partition.leader.value(), " is fenced"));
  }
  return absl::OkStatus();
}

absl::Status CheckIsr(const MetadataImage& image, const PartitionId& id,
                      const Partition& partition) {
  if (partition.isr.empty()) {
    const bool noted = !partition.elr.empty() || !partition.stopped_uncleanly.empty() ||
                       partition.note.find("possible loss") != std::string::npos;
    return partition.leader == kNoBroker && noted
               ? absl::OkStatus()
               : Violation(id, "the ISR is empty without a reason");
  }
  for (BrokerId member : partition.isr) {
    const auto holds = [member](const PartitionReplica& r) { return r.broker == member; };
    if (std::count_if(partition.replicas.begin(), partition.replicas.end(), holds) != 1) {
      return Violation(id,
                       absl::StrCat("broker ", member.value(), " is in the ISR without a replica"));
    }
    const bool last = partition.isr.size() == 1 && partition.leader == kNoBroker;
    if (!IsUnfenced(image, member, partition) && !last) {
      return Violation(id, absl::StrCat("broker ", member.value(),
                                        " is fenced and in the ISR, but not its last member"));
    }
  }
  return absl::OkStatus();
}

absl::Status CheckElr(const MetadataImage& image, const PartitionId& id,
                      const Partition& partition) {
  const size_t minimum = EffectiveMinInsyncReplicas(
      image.FindTopicIncludingDeleted(id.topic)->configs, partition.ReplicasForMinIsr());
  if (partition.leader == kNoBroker || partition.elr.empty() || partition.isr.size() < minimum ||
      partition.HasSyncQuorum()) {
    return absl::OkStatus();
  }
  return Violation(id, "the ISR has reached its minimum size, but the ELR is not empty");
}

// Checks that a reassignment has ended if all of its conditions are met.
absl::Status CheckReassignment(const MetadataImage& image, const PartitionId& id,
                               const Partition& partition) {
  if (const PartitionReplica* future = partition.future();
      future != nullptr &&
      image.FindBroker(future->broker)->FindDirectory(future->directory) == nullptr) {
    return Violation(id, "the future replica is in a directory that its broker does not have");
  }
  if (!partition.IsReassigned() || partition.leader == kNoBroker || partition.HasSyncQuorum())
    return absl::OkStatus();
  // A move waits while the bucket lacks objects, because a log that leaves may have the last copy.
  if (image.bucket().record().is_incomplete() &&
      PartitionTier::Of(image, *image.FindTopicIncludingDeleted(id.topic), id.index).HasRecords())
    return absl::OkStatus();
  bool could_lead = false;
  for (const PartitionReplica& replica : partition.replicas) {
    if (!partition.Stays(replica.broker)) continue;
    if (!partition.InIsr(replica.broker)) return absl::OkStatus();
    could_lead = could_lead || image.FindBroker(replica.broker)->IsEligible() ||
                 replica.broker == partition.leader;
  }
  return could_lead
             ? Violation(id, "all replicas that stay are in sync, but the others were not removed")
             : absl::OkStatus();
}

template <class Visit>
absl::Status ForEachPartition(const MetadataImage& image, Visit visit) {
  for (const auto& [topic_id, topic] : image.topics_including_deleted()) {
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      const PartitionId id{topic_id, PartitionIndex(static_cast<int32_t>(i))};
      RETURN_IF_ERROR(visit(id, topic->partitions[i]));
    }
  }
  return absl::OkStatus();
}

absl::Status CheckIndexes(const MetadataImage& image) {
  std::map<BrokerId, std::set<PartitionId>> on;
  std::map<BrokerId, std::set<PartitionId>> led;
  std::set<PartitionId> moving;
  size_t count = 0;
  const auto gather = [&](const PartitionId& id, const Partition& partition) {
    ++count;
    for (const PartitionReplica& replica : partition.replicas) on[replica.broker].insert(id);
    led[partition.leader].insert(id);
    if (partition.IsMoving()) moving.insert(id);
    return absl::OkStatus();
  };
  RETURN_IF_ERROR(ForEachPartition(image, gather));
  bool agree = count == image.partition_count() && moving == image.MovingPartitions() &&
               led[kNoBroker] == image.PartitionsLedBy(kNoBroker);
  for (const auto& [id, broker] : image.brokers()) {
    agree = agree && on[id] == image.PartitionsOn(id) && led[id] == image.PartitionsLedBy(id);
  }
  return agree ? absl::OkStatus()
               : absl::InternalError("the indexes of the image do not match its contents");
}

}  // namespace

absl::Status CheckImage(const MetadataImage& image) {
  const auto check = [&](const PartitionId& id, const Partition& partition) {
    RETURN_IF_ERROR(CheckLeader(image, id, partition));
    RETURN_IF_ERROR(CheckIsr(image, id, partition));
    RETURN_IF_ERROR(CheckElr(image, id, partition));
    return CheckReassignment(image, id, partition);
  };
  RETURN_IF_ERROR(ForEachPartition(image, check));
  for (const auto& [id, topic] : image.topics_including_deleted()) {
    if (topic->configs != WithDefaults(topic->own_configs, image.DefaultsOfTopic(topic->name)))
      return Violation({id, PartitionIndex(0)}, "the topic lacks a default of the cluster");
  }
  return CheckIndexes(image);
}

absl::Status CheckEveryPartitionHasLeader(const MetadataImage& image) {
  return ForEachPartition(image, [&](const PartitionId& id, const Partition& partition) {
    if (partition.leader != kNoBroker) return absl::OkStatus();
    const ConfigMap& configs = image.FindTopicIncludingDeleted(id.topic)->configs;
    const auto unclean = configs.find("unclean.leader.election.enable");
    // An active replica that has lost power leads as soon as it has been compared with the others.
    const bool awaits_comparison =
        partition.flush_policy != v1::FLUSH_POLICY_REPLICATED &&
        std::ranges::any_of(partition.stopped_uncleanly,
                            [&](BrokerId broker) { return IsUnfenced(image, broker, partition); });
    const bool any = unclean != configs.end() && unclean->second == "true" && !awaits_comparison &&
                     !image.FindTopicIncludingDeleted(id.topic)->deletion;
    for (const PartitionReplica& replica : partition.replicas) {
      const Broker* broker = image.FindBroker(replica.broker);
      if (image.IsEligible(broker->id, partition) &&
          ((any && !partition.IsBeingAdded(replica.broker)) || partition.InIsr(broker->id) ||
           partition.InElr(broker->id))) {
        return Violation(
            id, absl::StrCat("broker ", broker->id.value(),
                             " could lead, but the partition has no leader: ", partition.note));
      }
    }
    return absl::OkStatus();
  });
}

absl::Status MetadataHistory::Observe(const MetadataImage& committed) {
  for (const auto& [id, broker] : committed.brokers()) {
    BrokerEpoch& epoch = broker_epochs_[id];
    if (broker.epoch < epoch) {
      return absl::InternalError(absl::StrCat("the epoch of broker ", id.value(), " decreased"));
    }
    epoch = broker.epoch;
  }
  if (committed.next_producer_id() < next_producer_id_) {
    return absl::InternalError("the next producer id decreased");
  }
  next_producer_id_ = committed.next_producer_id();
  return ForEachPartition(committed, [this](const PartitionId& id, const Partition& partition) {
    return ObservePartition(id, partition);
  });
}

absl::Status MetadataHistory::ObservePartition(const PartitionId& id, const Partition& partition) {
  const auto [seen, is_new] =
      epochs_.try_emplace(id, Epochs{partition.leader_epoch, partition.partition_epoch});
  Epochs& epochs = seen->second;
  if (partition.leader_epoch < epochs.leader || partition.partition_epoch < epochs.partition) {
    return Violation(id, "an epoch decreased");
  }
  epochs = {partition.leader_epoch, partition.partition_epoch};
  if (partition.leader == kNoBroker) return absl::OkStatus();
  const auto [leader, is_first] =
      leaders_.try_emplace({id, partition.leader_epoch}, partition.leader);
  if (leader->second != partition.leader) {
    return Violation(
        id, absl::StrCat("brokers ", leader->second.value(), " and ", partition.leader.value(),
                         " were both leaders in leader epoch ", partition.leader_epoch.value()));
  }
  return absl::OkStatus();
}

}  // namespace conclave::controller
