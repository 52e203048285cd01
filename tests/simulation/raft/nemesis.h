#ifndef CONCLAVE_TESTS_SIMULATION_RAFT_NEMESIS_H_
#define CONCLAVE_TESTS_SIMULATION_RAFT_NEMESIS_H_

#include "common/base/random/random.h"
#include "tests/simulation/raft/swarm.h"
#include "tests/simulation/raft/world.h"

namespace conclave::raft::sim {

// Injects the faults of the swarm into a world until Stop(), and sends requests to it.
class Nemesis {
 public:
  // `world` must outlive this object, and this object must outlive the events of the world.
  Nemesis(World& world, const Swarm& swarm, const Random& random);

  void Start();
  // Ends the faults. Requests continue.
  void Stop() { stopped_ = true; }

 private:
  using Fault = void (Nemesis::*)();

  void Every(Duration mean, Fault fault);
  void Schedule(Duration mean, Fault fault);
  void Work();
  void ProposeTo(int node, int count);
  int Target();
  Duration HowLong();
  void CutFor(int from, int to, Duration time);

  void StrikeNewLeader(int leader);
  void CutOff(int node, Duration time);
  void RollOn(int node);
  void SetCut(int node, bool cut);
  void ResetStreamsFrom(int node);
  void CrashOne();
  void Partition();
  void OneWayCut();
  void ResetOne();
  void StallDisk();
  void PauseOne();
  void WipeOne();
  void ExchangeDisk();
  void DamageSnapshots();
  bool AVoterIsJoining();

  World& world_;
  const Swarm swarm_;
  Random random_;
  Random work_;
  bool stopped_ = false;
  uint64_t proposals_ = 0;
  int wipes_ = 0;
  int rolled_ = -1;  // the node that the last rolling strike has cut off
};

}  // namespace conclave::raft::sim

#endif  // CONCLAVE_TESTS_SIMULATION_RAFT_NEMESIS_H_
