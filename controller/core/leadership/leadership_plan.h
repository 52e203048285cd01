#ifndef CONCLAVE_CONTROLLER_CORE_LEADERSHIP_LEADERSHIP_PLAN_H_
#define CONCLAVE_CONTROLLER_CORE_LEADERSHIP_LEADERSHIP_PLAN_H_

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/replica_reports.h"
#include "controller/core/leadership/power_loss.h"

namespace conclave::controller {

// Replaces the ISR of a partition. If the new ISR has fewer than `minimum` members, the replicas
// that left become eligible leader replicas (ELR, KIP-966). Otherwise the ELR and the list
// `stopped_uncleanly` are cleared, except under FLUSH_POLICY_QUORUM. Members of the new ISR leave
// `not_compared`.
void ChangeIsr(Partition& partition, std::vector<BrokerId> isr, size_t minimum);

// Calculates how partitions change when brokers start, stop, fail or lose directories. All rules
// for leaders and in-sync replicas are in this class:
//
// - An election chooses the first eligible member of the ISR in assignment order. Eligible brokers
//   are neither fenced nor stopping, and the directory of their replica is online. If the ISR has
//   no eligible member, the new leader comes from the ELR.
// - A broker whose disk hangs leads only if no other member of ISR and ELR can. A broker that
//   cannot write leaves each ISR that keeps its minimum size without it.
// - If ISR and ELR are empty because of unclean stops, the controller waits until all replicas that
//   stopped uncleanly are back. The one with the greatest log end becomes the leader. After a power
//   loss under FLUSH_POLICY_FSYNC, the wait has a time limit; see PowerLossElection.
// - If none of these can lead now, another eligible replica becomes the leader if the topic allows
//   unclean election. If it does not, the partition has no leader, and its note says why.
// - A fenced broker leaves the ISR, unless it is the last member. So does a replica whose
//   directory goes offline.
// - A replica whose departure leaves the ISR below its minimum size joins the ELR. The ELR is
//   cleared when the ISR reaches the minimum (KIP-966).
// - An unclean stop removes a replica from ISR and ELR under FLUSH_POLICY_REPLICATED, and a
//   power loss under FLUSH_POLICY_FSYNC. A lost directory, an old copy of one, or damage does so
//   under any flush policy, even for the last member; RemoveDamagedReplicas() has an exception.
// - If a replica was removed by an unclean stop and the ISR is then below its minimum, the
//   partition remembers the replica until the ISR reaches the minimum. Other members may have
//   stopped uncleanly too, without the controller knowing it yet.
// - Under FLUSH_POLICY_QUORUM, each replica that leaves the ISR is remembered, whatever the ISR's
// size. One that has stopped uncleanly leads only after a comparison with a second one.
// - An election raises the leader epoch and any change raises the partition epoch, each by one for
//   a whole plan.
//
// The functions build on each other's results: a broker that an earlier call made ineligible stays
// ineligible.
class LeadershipPlan {
 public:
  // `image` and `reports` must outlive the plan and must not change while it exists.
  LeadershipPlan(const MetadataImage& image, const ReplicaReports& reports)
      : image_(image), reports_(reports) {}

  struct Fenced {
    BrokerId broker;
    // Why the broker was fenced. If a partition has no leader afterwards, its Partition::note
    // contains this text.
    std::string why;
  };

  // Fences several brokers at once, so that none of them is elected in place of another. They must
  // be in the order in which their sessions ended: if they share an ISR, the last one stays in it.
  void Fence(const std::vector<Fenced>& brokers);
  // Moves leaderships away from an offline directory, and removes its replicas from their ISRs. A
  // replica stays in an ELR or as the last ISR member, because the directory may return with all
  // records.
  void TakeOffline(BrokerId broker, const BrokerDirectory& directory);

  // Makes a broker eligible for leadership, and elects leaders for the leaderless partitions that
  // it can lead.
  void Unfence(BrokerId broker);
  // Moves leaderships away from a broker that is stopping, where another replica can lead. Removes
  // the broker from each ISR that still has its minimum size without it.
  void MoveLeadersAwayFrom(BrokerId broker);
  // Removes `broker` from the ISR and the ELR of its partitions with flush.policy=replicated or
  // quorum, because it may have lost acknowledged records there. Call this after an unclean stop.
  // The broker must be fenced. Affects only the replicas in `directory`.
  void HandleUncleanStop(BrokerId broker, DirectoryId directory);
  // Removes `broker` from the ISR and the ELR of its partitions with flush.policy=fsync or quorum.
  // Call this if the broker's disk may have lost synced records, as after a power loss. Affects
  // only the replicas in `directory`.
  void HandlePowerLoss(BrokerId broker, DirectoryId directory);
  // Removes `broker` from the ISR and the ELR of its partitions with flush.policy=fsync or quorum,
  // even as the last member, because its journal has lost records. `what` describes the damage to
  // an operator. Affects only the replicas in `directory`.
  void HandleJournalDamage(BrokerId broker, DirectoryId directory, const std::string& what);
  // Removes the replicas in `directory` from ISR and ELR, even as the last member, because `broker`
  // has returned with an old copy of that directory.
  void HandleOldCopy(BrokerId broker, const BrokerDirectory& directory);
  // Removes the replicas that `broker` has reported as damaged from ISR and ELR. A damaged replica
  // whose log can be opened still serves its undamaged records in two cases: it is the leader and
  // no other replica can lead now, or no other replica is electable at all. If the log of the last
  // replica cannot be opened, it becomes the leader again after the repair.
  void RemoveDamagedReplicas(BrokerId broker);
  // Elects other leaders for the partitions of `broker` if its disk hangs or stays full, or if no
  // follower can reach it. A leadership moves only to a replica in a better condition. If the
  // broker would delay acknowledgements, it also leaves each ISR that has enough other members.
  void MoveLeadersIfImpaired(BrokerId broker);
  // Removes the demoted followers of `broker` from each ISR that can spare them.
  void RemoveDemotedFollowers(BrokerId broker);
  // Handles the permanent loss of the replicas in a directory. Each starts again, empty, in the
  // directory that `replacement` returns.
  void HandleLostDirectory(BrokerId broker, DirectoryId directory,
                           const std::function<DirectoryId()>& replacement);

  // Allows unclean election for a topic, even if the image does not yet contain that setting. Its
  // partitions without a leader get one if possible.
  void AllowUncleanElection(TopicId topic);
  // Elects a leader for one partition without a leader, as if its topic allowed unclean election.
  void ElectUncleanly(const PartitionId& id);
  // Makes the first replica in assignment order the leader, if it is eligible and in sync, and its
  // broker is healthy. Also replaces a demoted leader by the best member of the ISR.
  void ElectPreferred(const PartitionId& id);
  // Clears the ELR of a topic's partitions that have a leader. Used when the topic's minimum ISR
  // size changes, because the replicas joined the ELR under the old minimum.
  void ClearElrs(TopicId topic);
  // Sets the flush policy of all partitions of a topic.
  void SetFlushPolicy(TopicId topic, v1::FlushPolicy policy);
  // Gives each partition of a topic a new leader epoch, and stores it as the `undelete_epoch`.
  void BeginUndeleteEpoch(TopicId topic);
  // Elects a leader for every partition that has none and can have one.
  void ElectAllLeaderless();
  // Elects a leader for the partition if it has none and can have one.
  void ElectIfLeaderless(const PartitionId& id);

  // Returns the partition with the changes of this plan.
  const Partition& Current(const PartitionId& id) const;

  // Adds a record for each partition that this plan changes.
  void AddRecords(BatchBuilder& builder) const;

 private:
  // Describes how well a broker would serve as the leader of a partition, from best to worst.
  enum class Condition {
    kHealthy,
    // The disk works, but has refused records within the last minute.
    kRecentlyFull,
    // The disk works, but has hung within the last minute.
    kRecentlyHung,
    // The replica is in a demoted directory.
    kDemoted,
    // The disk refuses records, or did so seconds ago. The broker still serves consumers.
    kFull,
    // The disk hangs, or no follower can reach the broker.
    kUnresponsive,
  };

  Condition ConditionOf(BrokerId broker, const Partition& partition) const;
  // Returns true if the partition has other active replicas, and none of them can reach `broker`.
  bool IsUnreachable(BrokerId broker, const Partition& partition) const;
  bool IsEligible(BrokerId broker, const Partition& partition) const;
  ReplicaReports::Disk DiskOf(BrokerId broker, const Partition& partition) const {
    return reports_.DiskOf(broker, partition.DirectoryOn(broker));
  }
  std::vector<PartitionId> PartitionsIn(BrokerId broker, DirectoryId directory) const;
  bool IsUncleanAllowed(const PartitionId& id) const;
  size_t MinimumOf(const PartitionId& id) const;
  // Returns true if the ISR keeps its minimum size, and at least one member, without one follower.
  bool CanSpareFollower(const PartitionId& id) const;
  Partition& Edit(const PartitionId& id);
  // Chooses the leader for a clean election: the healthiest eligible ISR member, with ties broken
  // by assignment order. Falls back to an ELR member if no ISR member is eligible, or if only the
  // ELR member is responsive.
  std::optional<BrokerId> CleanCandidate(const Partition& partition) const;
  // Returns the replica with the greatest log end among those that stopped uncleanly. Returns
  // nullopt until all of them are back, and while ISR or ELR has a member.
  std::optional<BrokerId> FurthestCandidate(const PartitionId& id,
                                            const Partition& partition) const;
  // Returns true if the partition commits only synced records and has replicas in
  // `stopped_uncleanly` because of a power loss. Returns false if a recovery of the quorum has put
  // them there.
  bool HasLostPower(const Partition& partition) const;
  std::optional<PowerLossElection> PowerLossCandidate(const PartitionId& id,
                                                      const Partition& partition) const;
  // Returns the replica that an unclean election would choose; nullopt if it is not allowed or no
  // replica is eligible.
  std::optional<BrokerId> UncleanCandidate(const PartitionId& id, const Partition& partition) const;

  // Returns the longest available log among the RecoveryCandidates() of a partition that awaits its
  // first election; otherwise nullopt. A replica that was out of sync is chosen instead if its log
  // is longer and its last leader epoch is not older.
  std::optional<BrokerId> BestAfterRecovery(const PartitionId& id,
                                            const Partition& partition) const;

  // Makes `leader` the partition's leader by an unclean election. `compared` are the replicas whose
  // logs are known to end no later than the leader's.
  void SetUncleanLeader(const PartitionId& id, BrokerId leader, std::string why,
                        const std::vector<BrokerId>& compared);
  void SetLeaderAfterPowerLoss(const PartitionId& id, const PowerLossElection& election);
  void SetFurthestLeader(const PartitionId& id, BrokerId leader);
  void BeginLeaderEpoch(const PartitionId& id);
  // Elects a new leader for the partition. If there is no candidate, the partition has no leader
  // and gets `why_none` as its note.
  void Elect(const PartitionId& id, const std::string& why_none);
  void RemoveFromIsr(const PartitionId& id, BrokerId broker);
  // Removes an unhealthy follower from the ISR. Does nothing if the ISR would fall below its
  // minimum size, or if the leader is no healthier than the follower.
  void RemoveImpairedFollower(const PartitionId& id, BrokerId broker);
  // Removes a replica from ISR, ELR and the list of uncleanly stopped replicas. Elects a new leader
  // if this replica was the leader or the last member.
  void RemoveFromIsrAndElr(const PartitionId& id, BrokerId broker, const std::string& note);
  // Call this after a damaged replica has been removed from ISR and ELR. If no replica is left that
  // could lead, adds it to `stopped_uncleanly`. It can then become the leader after its repair.
  void AwaitRepair(const PartitionId& id, BrokerId broker);
  void FenceReplica(const PartitionId& id, const Fenced& fenced);
  // Removes an uncleanly stopped replica from the ISR and the ELR. Adds it to `stopped_uncleanly`
  // if a later election may need it as a candidate.
  void RemoveUncleanReplica(const PartitionId& id, BrokerId broker);
  // Cancels the moves within the broker that go to the directory or come from it.
  void CancelDirectoryMoves(BrokerId broker, DirectoryId directory);
  void MoveLostReplica(const PartitionId& id, BrokerId broker, DirectoryId replacement);

  const MetadataImage& image_;
  const ReplicaReports& reports_;
  // Brokers whose eligibility this plan changes, with the new value.
  std::map<BrokerId, bool> eligible_;
  // The directories that this plan takes offline.
  std::set<DirectoryId> offline_;
  std::set<TopicId> unclean_;
  std::set<PartitionId> unclean_once_;
  // Working copies of the partitions that this plan edits. Some may still equal the original.
  std::map<PartitionId, Partition> edited_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_LEADERSHIP_LEADERSHIP_PLAN_H_
