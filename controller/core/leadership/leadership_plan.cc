#include "controller/core/leadership/leadership_plan.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/data/config/topic_config.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/demotion.h"
#include "common/data/metadata/first_election.h"
#include "common/data/metadata/offsets_topic.h"
#include "controller/core/base/broker_names.h"
#include "controller/core/base/partition_note.h"
#include "controller/core/placement/moves.h"
#include "controller/core/recovery/recovered_metadata.h"

namespace conclave::controller {
namespace {

void Erase(std::vector<BrokerId>& brokers, BrokerId broker) {
  brokers.erase(std::remove(brokers.begin(), brokers.end(), broker), brokers.end());
}

// Adds `brokers` to the replicas that set records aside before they truncate them.
void AddNotCompared(Partition& partition, std::vector<BrokerId> brokers) {
  brokers.insert(brokers.end(), partition.not_compared.begin(), partition.not_compared.end());
  Erase(brokers, partition.leader);
  std::erase_if(partition.not_compared, [&](BrokerId each) { return partition.HasReplica(each); });
  for (const BrokerId broker : partition.InAssignmentOrder(brokers))
    partition.not_compared.push_back(broker);
}

// Call this if replicas outside the ISR may lack committed records from now on.
void ClearElr(Partition& partition) {
  if (partition.HasSyncQuorum()) return;
  partition.elr.clear();
  if (partition.flush_policy == v1::FLUSH_POLICY_FSYNC) partition.stopped_uncleanly.clear();
}

bool HasOtherElectable(const Partition& partition, BrokerId broker) {
  return std::ranges::any_of(partition.replicas, [&](const PartitionReplica& replica) {
    return replica.broker != broker && partition.IsElectable(replica.broker);
  });
}

// Returns true if the longest log among `stopped_uncleanly` has every acknowledged record.
bool FurthestHasAllRecords(const Partition& partition) {
  return partition.flush_policy != v1::FLUSH_POLICY_REPLICATED || HasRecoveryNote(partition);
}

std::string DescribeUncleanStops(const Partition& partition) {
  std::vector<BrokerId> complete = partition.isr;
  complete.insert(complete.end(), partition.elr.begin(), partition.elr.end());
  const std::string others =
      complete.empty()
          ? "when all of them are back, the one with the latest log end becomes the leader, and "
            "records that it lacks are lost: possible loss of acknowledged records. If some of "
            "them will not return, elect a leader with 'conclave topic elect-leader --unclean'"
          : absl::StrCat(BrokerNames(complete), " can lead after a restart");
  return absl::StrCat(BrokerNames(partition.stopped_uncleanly), " stopped uncleanly under ",
                      kFlushPolicy, "=replicated; ", others);
}

// Returns the note for a partition that lost its last in-sync replica with a directory.
std::string LostNote(BrokerId broker, DirectoryId directory) {
  return absl::StrCat(
      "possible loss of acknowledged records: broker ", broker.value(),
      " returned without directory ", directory.ToString(),
      ", which had the last in-sync replica. First check whether 'conclave broker list-stray' "
      "shows an older copy. To continue with the records of the other replicas, or "
      "with an empty partition if there are none, use 'conclave topic elect-leader --unclean'");
}

}  // namespace

void ChangeIsr(Partition& partition, std::vector<BrokerId> isr, size_t minimum) {
  std::vector<BrokerId> eligible = partition.elr;
  eligible.insert(eligible.end(), partition.isr.begin(), partition.isr.end());
  for (const BrokerId member : isr) Erase(eligible, member);
  if (isr.size() >= minimum && !partition.HasSyncQuorum()) {
    eligible.clear();
    partition.stopped_uncleanly.clear();
  }
  for (const BrokerId member : isr) {
    Erase(partition.stopped_uncleanly, member);
    Erase(partition.not_compared, member);
  }
  partition.isr = std::move(isr);
  partition.elr = partition.InAssignmentOrder(eligible);
}

bool LeadershipPlan::IsEligible(BrokerId id, const Partition& partition) const {
  const Broker* broker = image_.FindBroker(id);
  const DirectoryId directory = partition.DirectoryOn(id);
  if (broker == nullptr || !broker->IsOnline(directory) || offline_.contains(directory))
    return false;
  const auto marked = eligible_.find(id);
  return marked != eligible_.end() ? marked->second : broker->IsEligible();
}

std::vector<PartitionId> LeadershipPlan::PartitionsIn(BrokerId broker,
                                                      DirectoryId directory) const {
  std::vector<PartitionId> ids;
  for (const PartitionId& id : image_.PartitionsOn(broker)) {
    if (image_.FindPartition(id)->DirectoryOn(broker) == directory) ids.push_back(id);
  }
  return ids;
}

bool LeadershipPlan::IsUncleanAllowed(const PartitionId& id) const {
  if (unclean_once_.contains(id) || unclean_.contains(id.topic)) return true;
  const Topic& topic = *image_.FindTopicIncludingDeleted(id.topic);
  // A deleted topic has no unclean elections: no client needs it, and an undelete must be able to
  // report a possible loss.
  return !topic.deletion && IsUncleanElectionEnabled(topic.configs) &&
         IsUncleanElectionEnabled(WithRequiredTopicConfigs(topic.name, topic.configs));
}

size_t LeadershipPlan::MinimumOf(const PartitionId& id) const {
  return EffectiveMinInsyncReplicas(image_.FindTopicIncludingDeleted(id.topic)->configs,
                                    Current(id).ReplicasForMinIsr());
}

const Partition& LeadershipPlan::Current(const PartitionId& id) const {
  if (const auto found = edited_.find(id); found != edited_.end()) return found->second;
  const Partition* partition = image_.FindPartition(id);
  CHECK(partition != nullptr) << "there is no partition " << ToString(id);
  return *partition;
}

Partition& LeadershipPlan::Edit(const PartitionId& id) {
  return edited_.try_emplace(id, Current(id)).first->second;
}

bool LeadershipPlan::IsUnreachable(BrokerId broker, const Partition& partition) const {
  bool has_follower = false;
  for (const PartitionReplica& replica : partition.replicas) {
    if (replica.broker == broker || !IsEligible(replica.broker, partition)) continue;
    if (!reports_.CannotReach(replica.broker, broker)) return false;
    has_follower = true;
  }
  return has_follower;
}

LeadershipPlan::Condition LeadershipPlan::ConditionOf(BrokerId broker,
                                                      const Partition& partition) const {
  const ReplicaReports::Disk disk = DiskOf(broker, partition);
  if (disk.hangs_now || IsUnreachable(broker, partition)) return Condition::kUnresponsive;
  if (disk.full.WasJustFull()) return Condition::kFull;
  if (IsDemoted(image_, partition, broker)) return Condition::kDemoted;
  if (disk.hangs) return Condition::kRecentlyHung;
  return disk.full.WasRecentlyFull() ? Condition::kRecentlyFull : Condition::kHealthy;
}

std::optional<BrokerId> LeadershipPlan::CleanCandidate(const Partition& partition) const {
  std::optional<BrokerId> best;
  for (const bool from_isr : {true, false}) {
    for (const PartitionReplica& replica : partition.replicas) {
      const BrokerId broker = replica.broker;
      const bool is_complete = from_isr ? partition.InIsr(broker) : partition.InElr(broker);
      if (!is_complete || !IsEligible(broker, partition)) continue;
      const Condition condition = ConditionOf(broker, partition);
      if (condition == Condition::kHealthy) return broker;
      if (!best || condition < ConditionOf(*best, partition)) best = broker;
    }
    // A member of the ELR may lack records that were sent with acks=1. A full disk is no reason to
    // lose them.
    if (best && !DiskOf(*best, partition).hangs && !IsUnreachable(*best, partition)) break;
  }
  return best;
}

std::optional<BrokerId> LeadershipPlan::FurthestCandidate(const PartitionId& id,
                                                          const Partition& partition) const {
  if (!partition.isr.empty() || !partition.elr.empty() || HasLostPower(partition))
    return std::nullopt;
  // An election that an operator has requested after a recovery must leave a warning.
  if (AwaitsFirstElection(image_, partition) && unclean_once_.contains(id)) return std::nullopt;
  // This election may lose records, so it waits until the topic is undeleted.
  if (image_.FindTopicIncludingDeleted(id.topic)->deletion && !FurthestHasAllRecords(partition))
    return std::nullopt;
  const std::vector<BrokerId> candidates = AwaitsFirstElection(image_, partition)
                                               ? RecoveryCandidates(partition, MinimumOf(id))
                                               : partition.stopped_uncleanly;
  std::optional<BrokerId> furthest;
  std::optional<ReplicaEnd> greatest;
  for (const BrokerId broker : partition.InAssignmentOrder(partition.stopped_uncleanly)) {
    const auto end = reports_.EndOf(broker, id);
    if (!IsEligible(broker, partition) || !end) return std::nullopt;
    if (std::ranges::count(candidates, broker) == 0 || (greatest && *end <= *greatest)) continue;
    greatest = end;
    furthest = broker;
  }
  return furthest;
}

bool LeadershipPlan::HasLostPower(const Partition& partition) const {
  return partition.flush_policy != v1::FLUSH_POLICY_REPLICATED &&
         !partition.stopped_uncleanly.empty() && !AwaitsFirstElection(image_, partition);
}

std::optional<PowerLossElection> LeadershipPlan::PowerLossCandidate(
    const PartitionId& id, const Partition& partition) const {
  if (!HasLostPower(partition)) return std::nullopt;
  return ChooseAfterPowerLoss(id, partition, reports_,
                              [&](BrokerId broker) { return IsEligible(broker, partition); });
}

std::optional<BrokerId> LeadershipPlan::UncleanCandidate(const PartitionId& id,
                                                         const Partition& partition) const {
  if (!IsUncleanAllowed(id)) return std::nullopt;
  // A replica that is being added may have hardly any records yet. Only an election that an
  // operator requested may choose it.
  const bool may_be_added = unclean_once_.contains(id);
  // A topic's setting must not let the first broker that reconnects after a recovery win.
  if (!may_be_added && AwaitsFirstElection(image_, partition)) return std::nullopt;
  // A replica that has lost power will lead soon, and should have all records.
  const auto will_lead = [&](BrokerId broker) {
    return IsEligible(broker, partition) && !reports_.IsDamaged(broker, id) &&
           !(partition.HasSyncQuorum() && reports_.HasWaited(broker, id));
  };
  if (!may_be_added && HasLostPower(partition) &&
      std::ranges::any_of(partition.stopped_uncleanly, will_lead)) {
    return std::nullopt;
  }
  if (const auto in_sync = BestAfterRecovery(id, partition)) return in_sync;
  // If the brokers have reported their log ends, the one with the most records is the best.
  std::optional<BrokerId> best;
  std::optional<BrokerId> damaged;
  std::optional<BrokerId> added;
  for (const PartitionReplica& replica : partition.replicas) {
    const BrokerId broker = replica.broker;
    if (!IsEligible(broker, partition)) continue;
    if (partition.IsBeingAdded(broker)) {
      if (may_be_added && (!added || reports_.EndOf(*added, id) < reports_.EndOf(broker, id)))
        added = broker;
    } else if (reports_.IsDamaged(broker, id)) {
      if (!damaged || reports_.EndOf(*damaged, id) < reports_.EndOf(broker, id)) damaged = broker;
    } else if (!best || reports_.EndOf(*best, id) < reports_.EndOf(broker, id)) {
      best = broker;
    }
  }
  const auto best_end = best ? reports_.EndOf(*best, id) : std::nullopt;
  // A damaged log has more records than an empty one, although its end may be unknown.
  if (damaged && best_end && best_end->log_end == Offset(0)) return damaged;
  if (best) return added && best_end && best_end < reports_.EndOf(*added, id) ? added : best;
  return damaged ? damaged : added;
}

std::optional<BrokerId> LeadershipPlan::BestAfterRecovery(const PartitionId& id,
                                                          const Partition& partition) const {
  if (!AwaitsFirstElection(image_, partition)) return std::nullopt;
  std::optional<BrokerId> best;
  for (const BrokerId broker : RecoveryCandidates(partition, MinimumOf(id))) {
    const auto end = reports_.EndOf(broker, id);
    if (!end || !IsEligible(broker, partition) || reports_.IsDamaged(broker, id)) continue;
    if (!best || *reports_.EndOf(*best, id) < *end) best = broker;
  }
  if (!best) return std::nullopt;
  // A replica that was behind may have caught up after the last change that the recovery knows.
  // A later epoch alone does not show that, because it may come from records that nobody committed.
  for (const BrokerId broker : partition.stopped_uncleanly) {
    const auto end = reports_.EndOf(broker, id);
    if (!end || !IsEligible(broker, partition) || reports_.IsDamaged(broker, id)) continue;
    const ReplicaEnd greatest = *reports_.EndOf(*best, id);
    if (end->log_end > greatest.log_end && end->last_epoch >= greatest.last_epoch) best = broker;
  }
  return best;
}

void LeadershipPlan::SetUncleanLeader(const PartitionId& id, BrokerId leader, std::string why,
                                      const std::vector<BrokerId>& compared) {
  Partition& partition = Edit(id);
  partition.leader = leader;
  partition.isr = {leader};
  std::vector<BrokerId> others;
  for (const PartitionReplica& replica : partition.replicas) others.push_back(replica.broker);
  for (const BrokerId broker : compared) Erase(others, broker);
  AddNotCompared(partition, std::move(others));
  // A fenced broker may still have an old log of this partition, with records that the new leader
  // lacks. An entry in `not_compared` tells the broker to keep that log when it returns.
  for (const auto& [other, broker] : image_.brokers()) {
    if (broker.fenced && !partition.HasReplica(other) && !partition.WasNotCompared(other) &&
        image_.feature_level() >= kFormerReplicaLevel)
      partition.not_compared.push_back(other);
  }
  // The log of the new leader replaces the logs of all other replicas, so none of them is an
  // eligible leader replica any more.
  partition.elr.clear();
  partition.stopped_uncleanly.clear();
  partition.note = absl::StrCat("possible loss of acknowledged records: ", why);
}

void LeadershipPlan::SetLeaderAfterPowerLoss(const PartitionId& id,
                                             const PowerLossElection& election) {
  Partition& partition = Edit(id);
  // A replica with a shorter log stays in `stopped_uncleanly`, because it may be the bad copy.
  for (const BrokerId broker : election.equal) {
    Erase(partition.stopped_uncleanly, broker);
    partition.elr.push_back(broker);
  }
  ChangeIsr(partition, {election.leader}, MinimumOf(id));
  partition.leader = election.leader;
  AddNotCompared(partition, election.not_compared);
  partition.note.clear();
}

void LeadershipPlan::SetFurthestLeader(const PartitionId& id, BrokerId leader) {
  Partition& partition = Edit(id);
  if (FurthestHasAllRecords(partition)) {
    // A recovery of the quorum does not change any log.
    partition.leader = leader;
    partition.isr = {leader};
    partition.stopped_uncleanly.clear();
    Erase(partition.not_compared, leader);
    partition.note.clear();
    return;
  }
  const ReplicaEnd end = *reports_.EndOf(leader, id);
  const std::vector<BrokerId> compared = partition.stopped_uncleanly;
  SetUncleanLeader(
      id, leader,
      absl::StrCat(BrokerNames(compared), " stopped uncleanly or had a damaged log under ",
                   kFlushPolicy, "=replicated, and no other replica had all records; broker ",
                   leader.value(), " has the latest log end, offset ", end.log_end.value(),
                   " of leader epoch ", end.last_epoch.value()),
      compared);
}

void LeadershipPlan::Elect(const PartitionId& id, const std::string& why_none) {
  Partition& partition = Edit(id);
  std::vector<BrokerId> away = partition.isr;
  away.insert(away.end(), partition.elr.begin(), partition.elr.end());
  bool is_unclean = false;
  if (const auto clean = CleanCandidate(partition)) {
    if (!partition.InIsr(*clean)) ChangeIsr(partition, {*clean}, MinimumOf(id));
    partition.leader = *clean;
    partition.note.clear();
  } else if (const auto election = PowerLossCandidate(id, partition)) {
    SetLeaderAfterPowerLoss(id, *election);
  } else if (const auto furthest = FurthestCandidate(id, partition)) {
    is_unclean = !FurthestHasAllRecords(partition);
    SetFurthestLeader(id, *furthest);
  } else if (const auto unclean = UncleanCandidate(id, partition)) {
    is_unclean = true;
    SetUncleanLeader(id, *unclean,
                     absl::StrCat("unclean election of broker ", unclean->value(),
                                  partition.IsBeingAdded(*unclean)
                                      ? ", to which the partition was still being copied"
                                      : "",
                                  away.empty() ? ", because no in-sync replica was left"
                                               : absl::StrCat(", while ", BrokerNames(away),
                                                              away.size() == 1 ? " was" : " were",
                                                              " in sync but not available")),
                     /*compared=*/{});
  } else {
    partition.leader = kNoBroker;
    partition.note = why_none;
    if (HasLostPower(partition)) {
      absl::StrAppend(&partition.note, ". Earlier, ",
                      DescribePowerLoss(partition, reports_.power_loss_wait()));
    }
  }
  BeginLeaderEpoch(id);
  if (is_unclean && image_.feature_level() >= kPartitionHistoryLevel)
    partition.unclean_epoch = partition.leader_epoch;
}

void LeadershipPlan::BeginLeaderEpoch(const PartitionId& id) {
  Partition& partition = Edit(id);
  const Partition& before = *image_.FindPartition(id);
  partition.leader_epoch = AwaitsFirstElection(image_, before)
                               ? FirstEpochAfterRecovery(image_, before.leader_epoch)
                               : before.leader_epoch + 1;
  // After a recovery of the quorum, a log may have an epoch that the metadata has lost.
  for (const PartitionReplica& replica : partition.replicas) {
    const auto end = reports_.EndOf(replica.broker, id);
    if (end && !image_.recovered_from().empty() && end->last_epoch < LeaderEpoch(INT32_MAX))
      partition.leader_epoch = std::max(partition.leader_epoch, end->last_epoch + 1);
  }
}

void LeadershipPlan::ElectIfLeaderless(const PartitionId& id) {
  const Partition& partition = Current(id);
  if (partition.leader != kNoBroker) return;
  if (AwaitsFirstElection(image_, partition) && !partition.stopped_uncleanly.empty() &&
      !unclean_once_.contains(id)) {
    if (std::string why = WhyOperatorMustElect(id, partition, MinimumOf(id), reports_);
        !why.empty()) {
      Edit(id).note = std::move(why);
      return;
    }
  }
  if (CleanCandidate(partition) || PowerLossCandidate(id, partition) ||
      FurthestCandidate(id, partition) || UncleanCandidate(id, partition)) {
    Elect(id, "");
  }
}

void LeadershipPlan::RemoveFromIsr(const PartitionId& id, BrokerId broker) {
  Partition& partition = Edit(id);
  std::vector<BrokerId> isr = partition.isr;
  Erase(isr, broker);
  ChangeIsr(partition, std::move(isr), MinimumOf(id));
}

void LeadershipPlan::FenceReplica(const PartitionId& id, const Fenced& fenced) {
  // An unclean election may have waited for this replica.
  if (Current(id).HasStoppedUncleanly(fenced.broker)) return ElectIfLeaderless(id);
  const Partition& current = Current(id);
  if (current.InIsr(fenced.broker) && current.isr.size() > 1) RemoveFromIsr(id, fenced.broker);
  if (Current(id).leader != fenced.broker) return;
  std::vector<BrokerId> last = Current(id).isr;
  last.insert(last.end(), Current(id).elr.begin(), Current(id).elr.end());
  Elect(id, absl::StrCat("no leader: ", BrokerNames(last),
                         last.size() == 1 ? ", the last" : ", the only ones",
                         " in sync, cannot lead now. Broker ", fenced.broker.value(),
                         " led until it was fenced (", fenced.why, "). Start ",
                         last.size() == 1 ? "it" : "one of them", " again"));
}

void LeadershipPlan::Fence(const std::vector<Fenced>& brokers) {
  for (const Fenced& fenced : brokers) eligible_[fenced.broker] = false;
  for (const Fenced& fenced : brokers) {
    for (const PartitionId& id : image_.PartitionsOn(fenced.broker)) FenceReplica(id, fenced);
  }
}

void LeadershipPlan::TakeOffline(BrokerId broker, const BrokerDirectory& directory) {
  offline_.insert(directory.id);
  const std::string note = absl::StrCat(
      "no leader: the replica in the directory ", directory.path, " of broker ", broker.value(),
      " has all records, but that directory is offline. Repair or mount its disk, and restart the "
      "broker");
  for (const PartitionId& id : PartitionsIn(broker, directory.id)) {
    FenceReplica(id, {broker, "its directory is offline"});
    const Partition& partition = Current(id);
    if (partition.leader == kNoBroker && (partition.InIsr(broker) || partition.InElr(broker)))
      Edit(id).note = note;
  }
}

void LeadershipPlan::Unfence(BrokerId broker) {
  eligible_[broker] = true;
  for (const PartitionId& id : image_.PartitionsOn(broker)) ElectIfLeaderless(id);
}

void LeadershipPlan::MoveLeadersAwayFrom(BrokerId broker) {
  eligible_[broker] = false;
  for (const PartitionId& id : image_.PartitionsOn(broker)) {
    if (Current(id).HasStoppedUncleanly(broker)) ElectIfLeaderless(id);
    if (Current(id).leader == broker && CleanCandidate(Current(id))) Elect(id, "");
    const Partition& partition = Current(id);
    if (partition.leader == broker || !partition.InIsr(broker)) continue;
    if (CanSpareFollower(id)) RemoveFromIsr(id, broker);
  }
}

void LeadershipPlan::RemoveFromIsrAndElr(const PartitionId& id, BrokerId broker,
                                         const std::string& note) {
  Partition& partition = Edit(id);
  Erase(partition.isr, broker);
  Erase(partition.elr, broker);
  Erase(partition.stopped_uncleanly, broker);
  if (partition.leader == broker) return Elect(id, note);
  if (partition.leader != kNoBroker) return;
  if (HasLostPower(partition)) {
    partition.note = "no leader: " + DescribePowerLoss(partition, reports_.power_loss_wait());
    return ElectIfLeaderless(id);
  }
  // An unclean election may have waited for this replica.
  if (!partition.isr.empty()) return ElectIfLeaderless(id);
  if (AwaitsFirstElection(image_, partition) && !partition.stopped_uncleanly.empty())
    return ElectIfLeaderless(id);
  partition.note = partition.elr.empty()
                       ? note
                       : absl::StrCat("no leader: ", BrokerNames(partition.elr), " can lead, but ",
                                      partition.elr.size() == 1 ? "is" : "are",
                                      " not available. Earlier problem: ", note);
  ElectIfLeaderless(id);
}

void LeadershipPlan::RemoveUncleanReplica(const PartitionId& id, BrokerId broker) {
  const Partition& current = Current(id);
  const bool is_replicated = current.flush_policy == v1::FLUSH_POLICY_REPLICATED;
  const bool is_awaited =
      is_replicated && AwaitsFirstElection(image_, current) && current.HasStoppedUncleanly(broker);
  if (!current.InIsr(broker) && !current.InElr(broker) && !is_awaited) return;
  Partition& partition = Edit(id);
  Erase(partition.isr, broker);
  Erase(partition.elr, broker);
  // If there is a leader and the ISR has its minimum size, the partition does not need the log of
  // this broker. Acknowledged records are then lost only if all remaining members of the ISR lose
  // them, too. These are at least min.insync.replicas brokers.
  if (partition.leader != kNoBroker && partition.isr.size() >= MinimumOf(id) &&
      !partition.HasSyncQuorum())
    return;
  partition.stopped_uncleanly.push_back(broker);
  partition.stopped_uncleanly = partition.InAssignmentOrder(partition.stopped_uncleanly);
  if (partition.leader != kNoBroker) return;
  partition.note =
      "no leader: " + (is_replicated ? DescribeUncleanStops(partition)
                                     : DescribePowerLoss(partition, reports_.power_loss_wait()));
  ElectIfLeaderless(id);
}

void LeadershipPlan::HandleUncleanStop(BrokerId broker, DirectoryId directory) {
  for (const PartitionId& id : PartitionsIn(broker, directory)) {
    if (Current(id).flush_policy != v1::FLUSH_POLICY_FSYNC) RemoveUncleanReplica(id, broker);
  }
}

void LeadershipPlan::HandlePowerLoss(BrokerId broker, DirectoryId directory) {
  for (const PartitionId& id : PartitionsIn(broker, directory)) {
    if (Current(id).flush_policy != v1::FLUSH_POLICY_REPLICATED) RemoveUncleanReplica(id, broker);
  }
}

void LeadershipPlan::HandleJournalDamage(BrokerId broker, DirectoryId directory,
                                         const std::string& what) {
  const std::string note = absl::StrCat(
      "possible loss of acknowledged records: broker ", broker.value(),
      " lost power, and its journal is damaged: ", what,
      ". Its log may lack the newest records. To continue with the remaining records, start all "
      "other replicas and use 'conclave topic elect-leader --unclean'");
  for (const PartitionId& id : PartitionsIn(broker, directory)) {
    const Partition& current = Current(id);
    if (current.flush_policy != v1::FLUSH_POLICY_REPLICATED && current.IsElectable(broker)) {
      RemoveFromIsrAndElr(id, broker, note);
    }
  }
}

void LeadershipPlan::HandleOldCopy(BrokerId broker, const BrokerDirectory& directory) {
  const std::string note = absl::StrCat(
      "possible loss of acknowledged records: broker ", broker.value(),
      " returned with an old copy of its directory ", directory.path,
      ". If the right disk is not mounted, mount it and restart the broker. Then start all other "
      "replicas, and use 'conclave topic elect-leader --unclean'");
  for (const PartitionId& id : PartitionsIn(broker, directory.id)) {
    if (Current(id).IsElectable(broker)) RemoveFromIsrAndElr(id, broker, note);
  }
}

void LeadershipPlan::RemoveDamagedReplicas(BrokerId broker) {
  for (const PartitionId& id : image_.PartitionsLedBy(broker)) {
    if (!HasDamageNote(Current(id), broker) || reports_.IsDamaged(broker, id)) continue;
    Edit(id).note.clear();
  }
  for (const auto& [id, damage] : reports_.DamagedOn(broker)) {
    const Partition* before = image_.FindPartition(id);
    if (before == nullptr || !before->HasReplica(broker)) continue;
    const Partition& current = Current(id);
    if (!current.IsElectable(broker)) continue;
    Partition without = current;
    Erase(without.isr, broker);
    Erase(without.elr, broker);
    const std::string found = DamageNote(broker, damage.what);
    const bool is_needed =
        current.leader == broker ? !CleanCandidate(without) : !HasOtherElectable(current, broker);
    if (damage.open && is_needed) {
      if (current.leader == broker && current.note != found) Edit(id).note = found;
      continue;
    }
    RemoveFromIsrAndElr(
        id, broker,
        absl::StrCat(
            "possible loss of acknowledged records: ", found,
            ". No other replica can lead. When its log is repaired, broker ", broker.value(),
            " becomes the leader again. To give up the missing records and those after them, use "
            "'conclave topic elect-leader --unclean'. First compare the replicas: another one may "
            "have the missing segments, which can be copied to this broker while it is stopped",
            image_.recovered_from().empty()
                ? ""
                : ". The quorum was recovered, so also look into stray/ on all brokers"));
    if (!damage.open) AwaitRepair(id, broker);
  }
}

// The broker reports the end of the log as soon as it can open the repaired log. The controller
// then elects the replica, because it is the only one in `stopped_uncleanly`.
void LeadershipPlan::AwaitRepair(const PartitionId& id, BrokerId broker) {
  const Partition& current = Current(id);
  const bool was_last = current.leader == kNoBroker && current.isr.empty() && current.elr.empty() &&
                        current.stopped_uncleanly.empty();
  if (was_last) Edit(id).stopped_uncleanly = {broker};
}

void LeadershipPlan::MoveLostReplica(const PartitionId& id, BrokerId broker,
                                     DirectoryId replacement) {
  Partition& partition = Edit(id);
  const auto replica =
      std::find_if(partition.replicas.begin(), partition.replicas.end(),
                   [broker](const PartitionReplica& r) { return r.broker == broker; });
  const std::string note = LostNote(broker, std::exchange(replica->directory, replacement));
  if (partition.IsElectable(broker)) RemoveFromIsrAndElr(id, broker, note);
}

void LeadershipPlan::MoveLeadersIfImpaired(BrokerId broker) {
  for (const PartitionId& id : image_.PartitionsLedBy(broker)) {
    const Partition& partition = Current(id);
    if (partition.leader != broker) continue;
    const Condition condition = ConditionOf(broker, partition);
    const ReplicaReports::Disk disk = DiskOf(broker, partition);
    if (condition != Condition::kUnresponsive && !disk.hangs && !disk.full.StaysFull()) continue;
    const auto candidate = CleanCandidate(partition);
    if (!candidate || ConditionOf(*candidate, partition) >= condition) continue;
    Elect(id, "");
    if (IsUnreachable(broker, Current(id))) RemoveImpairedFollower(id, broker);
  }
  for (const BrokerDirectory& directory : image_.FindBroker(broker)->directories) {
    if (!reports_.DiskOf(broker, directory.id).CannotWrite()) continue;
    for (const PartitionId& id : PartitionsIn(broker, directory.id))
      RemoveImpairedFollower(id, broker);
  }
}

void LeadershipPlan::RemoveImpairedFollower(const PartitionId& id, BrokerId broker) {
  const Partition& partition = Current(id);
  if (partition.leader == kNoBroker || !partition.InIsr(broker)) return;
  if (!CanSpareFollower(id)) return;
  if (ConditionOf(partition.leader, partition) >= ConditionOf(broker, partition)) return;
  RemoveFromIsr(id, broker);
}

void LeadershipPlan::RemoveDemotedFollowers(BrokerId broker) {
  if (!image_.FindBroker(broker)->HasDemotedDirectory()) return;
  for (const PartitionId& id : image_.PartitionsOn(broker)) {
    if (Current(id).InIsr(broker) && MustStayOutOfIsr(image_, id.topic, Current(id), broker))
      RemoveImpairedFollower(id, broker);
  }
}

bool LeadershipPlan::CanSpareFollower(const PartitionId& id) const {
  return Current(id).isr.size() > std::max<size_t>(MinimumOf(id), 1);
}

void LeadershipPlan::CancelDirectoryMoves(BrokerId broker, DirectoryId directory) {
  for (const PartitionId& id : image_.MovingPartitions()) {
    const Partition& partition = Current(id);
    const PartitionReplica* future = partition.future();
    if (future == nullptr || future->broker != broker) continue;
    if (future->directory != directory && partition.DirectoryOn(broker) != directory) continue;
    Edit(id).is_placed_by_hand = partition.move->was_placed_by_hand;
    Edit(id).move.reset();
  }
}

void LeadershipPlan::HandleLostDirectory(BrokerId broker, DirectoryId directory,
                                         const std::function<DirectoryId()>& replacement) {
  CancelDirectoryMoves(broker, directory);
  for (const PartitionId& id : PartitionsIn(broker, directory))
    MoveLostReplica(id, broker, replacement());
}

void LeadershipPlan::AllowUncleanElection(TopicId topic) {
  unclean_.insert(topic);
  const auto& leaderless = image_.PartitionsLedBy(kNoBroker);
  for (auto id = leaderless.lower_bound({topic, PartitionIndex(0)});
       id != leaderless.end() && id->topic == topic; ++id) {
    ElectIfLeaderless(*id);
  }
}

void LeadershipPlan::ElectUncleanly(const PartitionId& id) {
  unclean_once_.insert(id);
  ElectIfLeaderless(id);
}

void LeadershipPlan::ElectPreferred(const PartitionId& id) {
  const Partition& partition = Current(id);
  if (IsDemoted(image_, partition, partition.leader)) {
    const auto best = CleanCandidate(partition);
    if (best && partition.InIsr(*best) && ConditionOf(*best, partition) < Condition::kDemoted)
      Elect(id, "");
    return;
  }
  const BrokerId preferred = partition.replicas.front().broker;
  if (partition.leader == preferred || !partition.InIsr(preferred) ||
      !IsEligible(preferred, partition) ||
      ConditionOf(preferred, partition) != Condition::kHealthy) {
    return;
  }
  Elect(id, "");
}

void LeadershipPlan::ClearElrs(TopicId topic) {
  const size_t count = image_.FindTopicIncludingDeleted(topic)->partitions.size();
  for (size_t i = 0; i < count; ++i) {
    const PartitionId id{topic, PartitionIndex(static_cast<int32_t>(i))};
    if (Current(id).leader != kNoBroker) ClearElr(Edit(id));
  }
}

void LeadershipPlan::SetFlushPolicy(TopicId topic, v1::FlushPolicy policy) {
  const size_t count = image_.FindTopicIncludingDeleted(topic)->partitions.size();
  for (size_t i = 0; i < count; ++i) {
    const PartitionId id{topic, PartitionIndex(static_cast<int32_t>(i))};
    if (Current(id).flush_policy == policy) continue;
    Edit(id).flush_policy = policy;
    // An unclean election may have waited for a comparison that only the old policy needs.
    ElectIfLeaderless(id);
  }
}

void LeadershipPlan::BeginUndeleteEpoch(TopicId topic) {
  const auto& before = image_.FindTopicIncludingDeleted(topic)->partitions;
  for (size_t i = 0; i < before.size(); ++i) {
    Partition& partition = Edit({topic, PartitionIndex(static_cast<int32_t>(i))});
    // No record has the epoch of a partition that awaits its first election.
    if (!AwaitsFirstElection(image_, partition))
      partition.leader_epoch = std::max(partition.leader_epoch, before[i].leader_epoch + 1);
    partition.undelete_epoch = partition.leader_epoch;
  }
}

void LeadershipPlan::ElectAllLeaderless() {
  for (const PartitionId& id : image_.PartitionsLedBy(kNoBroker)) ElectIfLeaderless(id);
}

void LeadershipPlan::AddRecords(BatchBuilder& builder) const {
  for (const auto& [id, edited] : edited_) {
    Partition after = edited;
    if (after.leader != kNoBroker && after.isr.size() >= MinimumOf(id)) ClearElr(after);
    MaybeFinishMove(image_, id, after, [&](BrokerId broker) { return IsEligible(broker, after); });
    AddChange(image_, id, std::move(after), builder);
  }
}

}  // namespace conclave::controller
