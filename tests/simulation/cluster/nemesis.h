#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_NEMESIS_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_NEMESIS_H_

#include <map>
#include <string>
#include <vector>

#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/cluster/group_workload.h"
#include "tests/simulation/controllers/fault_schedule.h"

namespace conclave::cluster_sim {

// Injects faults into a cluster. The seed decides which kinds occur, and how often.
//
// Messages are lost only together with their stream, as in a real network. A request arrives twice
// if its answer is lost and the client retries.
class Nemesis : public FaultSchedule {
 public:
  // Hits the partitions of `topic`, the nodes in `clients`, and the members of `group`, which may
  // be null. With `acknowledges_unsynced` (flush.policy=replicated) only one broker at a time loses
  // power, and only after the last one has caught up, because the policy survives no more.
  Nemesis(Cluster& cluster, const Random& random, Coverage& coverage, std::string topic,
          std::vector<std::string> clients, GroupWorkload* group, bool acknowledges_unsynced);

  // Ends all faults.
  void End();
  // Adds a power loss of all brokers in which one journal is damaged. Call this before Begin(), and
  // only if no replica leads alone after a power loss, because that may lose records.
  void DamageJournals();
  // Adds an outage after which brokers start their coordinators again in the same leader epoch.
  void EndLeases();
  // Switches the cluster to flush.policy=quorum, and adds the faults that endanger it most.
  void UseSyncQuorum();
  // Adds an operator who demotes brokers for some time.
  void DemoteBrokers();
  // Names another topic that acknowledges unsynced records if the first one does.
  void AddTopic(const std::string& topic) { topics_.push_back(topic); }

 private:
  int AnyController();
  int AnyNode() { return static_cast<int>(random().Below(static_cast<uint64_t>(plane_.nodes()))); }
  // Often returns a leader, because its faults have the greatest effect.
  int AnyBroker();
  int AnyBrokerBut(int broker);
  int AnyDisk();
  std::string AnyName();

  void Crash(int node, Duration down_for);
  // Returns true if the node may lose unsynced data.
  bool MayLosePower(int node);
  void EndProcess(int node);
  void RestartLater(int node, Duration within);
  Duration DownFor();

  void CrashBroker();
  void CrashLeader();
  void CrashController();
  void CutOffQuorumAndBroker();
  // Several nodes lose power at the same moment.
  void CutPower();
  // The damaged broker returns first.
  void CutPowerAndDamageJournal();
  // A follower is cut off, the leader continues without it, and dies when the follower returns. The
  // records that each of them wrote alone must be distinguished.
  void CrashLeaderAfterCut();

  void Cut(const std::string& a, const std::string& b);
  void Heal();
  void HealAfter(Duration min, Duration max);
  void CutBrokers();
  void Isolate();
  // Divides the nodes into two groups that cannot reach each other.
  void Split();
  // Cuts a leader, a follower and the clients off from the controllers and all others, for longer
  // than any timeout. Everything that they do meanwhile must be undone.
  void IsolateLeader();
  void CutOneWay();
  // The node can send but not receive.
  void CutIncoming();
  void BreakStreams();

  void Pause();
  void PauseMember();
  void StepClock();
  void StopBroker();
  void FailControllerDisk();
  void FailBrokerSync();
  void FillDisk();
  void HangDisk();
  // Appends to segments fail, while syncs succeed.
  void FailWrites();
  // Changes a byte on the disk, in a closed segment of a leader, and reads the segment.
  void FlipBits();
  void ChangeFlushPolicy();
  // A disk stalls, another broker may leave the ISR, and all brokers lose power. The stalled one
  // returns first.
  void CutPowerDuringStall();
  void EndDemotions();

  Cluster& cluster_;
  control_sim::ControlPlane& plane_;
  Coverage& coverage_;
  const std::string topic_;
  std::vector<std::string> topics_{topic_};
  const std::vector<std::string> clients_;
  GroupWorkload* const group_;
  const bool acknowledges_unsynced_;
  bool policy_is_fsync_ = false;
  // Until this time, other faults must not reconnect the nodes. Replacing the leader takes longer
  // than a session timeout.
  MonotonicTime isolated_until_;
  // The current errors of the nodes' wall clocks.
  std::map<int, Duration> clock_errors_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_NEMESIS_H_
