#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_WORLD_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_WORLD_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <queue>
#include <string>
#include <utility>
#include <vector>

#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "tests/simulation/raft/commit_invariants.h"
#include "tests/simulation/raft/election_invariants.h"
#include "tests/simulation/raft/log_matching.h"
#include "tests/simulation/raft/loss_budget.h"
#include "tests/simulation/raft/sim_network.h"
#include "tests/simulation/raft/sim_node.h"
#include "tests/simulation/raft/simulation.h"
#include "tests/simulation/raft/swarm.h"
#include "tests/simulation/raft/trace.h"

namespace conclave::raft::sim {

// The cluster, its clock, and the driver of its cores. The nemesis (nemesis.h) decides which faults
// occur. All invariants are checked after every event.
class World {
 public:
  World(const RunOptions& options, const Swarm& swarm, const Random& random);
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  // Handles events up to `end`, or up to the first violation.
  void RunUntil(MonotonicTime end);
  // Calls `action` at `at`. Actions for the same time run in the order of the calls.
  void At(MonotonicTime at, std::function<void()> action);

  // `observer` is called with the number of each new leader.
  void OnNewLeader(std::function<void(int)> observer) { on_new_leader_ = std::move(observer); }

  MonotonicTime now() const { return now_; }
  const MaybeViolation& violation() const { return violation_; }
  void Break(Violation violation);
  RunCounters& counters() { return counters_; }
  Trace& trace() { return trace_; }
  void WriteTrace(const std::string& line);

  // --- Faults -----------------------------------------------------------------------------------
  int nodes() const { return static_cast<int>(nodes_.size()); }
  SimNode& node(int number) { return nodes_[static_cast<size_t>(number)]; }
  SimNetwork& network() { return network_; }
  LossBudget& budget() { return budget_; }
  DriverFault fault() const { return options_.fault; }
  void Crash(int number);
  void Start(int number);
  // Stops the node. Its new disk is empty and has another directory id.
  void Wipe(int number);
  // Stops the node for longer than a leader without a majority continues. Its new disk is formatted
  // like the first one.
  void ExchangeDisk(int number);
  void ResetStream(int at, int from);
  // Calls `input` with the node's core and does the resulting work, unless the node is down or
  // paused.
  void Call(int number, const std::function<void(RaftCore&)>& input);
  void Propose(int number, std::string data);
  void Read(int number);
  // Ends all losses, stalls and delays, and starts all nodes.
  void HealAll();

  // --- State ------------------------------------------------------------------------------------
  bool IsUp(int number) { return node(number).core != nullptr; }
  bool is_healed() const { return is_healed_; }
  // Returns true if the node has the directory id of a founding voter.
  bool IsFounder(int number) { return founders_.Contains(node(number).key()); }
  // Returns the leader of the highest term among the running nodes, or -1.
  int Leader();
  LogIndex last_committed() const { return commits_.last_committed(); }
  // Adds the counters of a running core.
  void Collect(const RaftCore& core);

 private:
  enum class Kind : uint8_t { kDeliver, kTimer, kDisk, kAction };

  struct Event {
    MonotonicTime at;
    uint64_t order = 0;
    Kind kind = Kind::kAction;
    int node = -1;
    uint64_t incarnation = 0;
    std::shared_ptr<const v1::RaftMessage> message;
    std::function<void()> action;
  };
  struct Later {
    bool operator()(const Event& a, const Event& b) const {
      return a.at != b.at ? a.at > b.at : a.order > b.order;
    }
  };

  void Push(Event event);
  void Handle(Event event);
  bool HandleForNode(SimNode& node, Event& event);
  bool HandleTimer(SimNode& node);
  bool HandleDisk(SimNode& node);
  void Persisted(SimNode& node, WriteTicket ticket);

  void Pump(SimNode& node);
  void Apply(SimNode& node, const Ready& ready);
  void HandleRejection(const SimNode& node, const Rejection& rejection);
  void Submit(SimNode& node, Write write);
  void SendOut(SimNode& node, v1::RaftMessage message);
  void ArmTimer(SimNode& node);
  void CheckState(SimNode& node);
  void CheckDisk(const SimNode& node);
  void CheckWrite(const SimNode& node, const Write& write);
  void CheckCommitted(const SimNode& node, const Entry& entry);
  bool OnDisk(const ReplicaKey& key, LogPosition position) const;

  const RunOptions options_;
  Swarm swarm_;
  Random random_;
  Random disk_random_;
  Trace trace_;
  RunCounters counters_;
  MonotonicTime now_;
  uint64_t order_ = 0;
  std::priority_queue<Event, std::vector<Event>, Later> events_;
  std::vector<SimNode> nodes_;
  LossBudget budget_{nodes_};
  VoterSet founders_;
  RecoveredState founding_;
  // disks that were replaced, with their contents at that time
  std::vector<std::pair<ReplicaKey, SimDisk>> wiped_;
  SimNetwork network_;
  uint64_t starts_ = 0;
  uint64_t reads_ = 0;
  std::function<void(int)> on_new_leader_;
  bool is_healed_ = false;
  bool crash_wanted_ = false;  // set by a message that was just sent

  ElectionInvariants elections_;
  LogMatching logs_;
  CommitInvariants commits_;
  MaybeViolation violation_;
};

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_WORLD_H_
