#include "tests/simulation/cluster/lasting_fault.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <iterator>
#include <utility>

namespace conclave::cluster_sim {

using control_sim::ControlPlane;

LastingFault::LastingFault(Cluster& cluster, Random random, const std::string& topic,
                           const std::vector<std::string>& clients)
    : cluster_(cluster), plane_(cluster.plane()) {
  const int leader = cluster.LeaderOf(topic, 0);
  Inject(random, leader,
         plane_.DiskWith(leader, *plane_.FindReplica(leader, cluster.IdOf(topic, 0))), clients);
  plane_.WriteTrace("a fault that lasts: " + name_);
}

void LastingFault::Inject(Random& random, int broker, int number,
                          const std::vector<std::string>& clients) {
  constexpr int kControllers = ControlPlane::kControllers;
  SimFileSystem& disk = plane_.DiskOf(broker, number);
  const int other = broker == kControllers ? broker + 1 : kControllers;
  const int active = std::max(plane_.Active(), 0);
  const std::pair<const char*, std::function<void()>> faults[] = {
      {"a leader that only clients reach", [&] { cluster_.CutOff(broker, 0, plane_.nodes()); }},
      {"a leader without controllers", [&] { cluster_.CutOff(broker, 0, kControllers); }},
      {"a leader without followers",
       [&] { cluster_.CutOff(broker, kControllers, plane_.nodes()); }},
      {"a cut between two brokers", [&] { cluster_.CutOff(broker, other, other + 1); }},
      {"a leader that nobody reaches",
       [&] {
         cluster_.CutOff(broker, 0, plane_.nodes());
         for (const std::string& client : clients) {
           plane_.wire().CutBothWays(ControlPlane::NameOf(broker), client);
         }
       }},
      {"a paused leader", [&] { plane_.Pause(broker); }},
      {"a dead leader", [&] { plane_.Kill(broker); }},
      {"a leader whose writes fail", [&] { disk.FailAppendsTo(".log"); }},
      {"a leader with a full disk", [&] { disk.SetCapacity(0); }},
      {"a leader whose disk hangs",
       [&] {
         limit_ = Duration::Seconds(20);
         plane_.HangDisk(broker, limit_, number);
       }},
      {"an active controller without brokers",
       [&] { cluster_.CutOff(active, kControllers, plane_.nodes()); }},
      {"slow controllers that lose the active one and a leader",
       [&] {
         limit_ = Duration::Seconds(60);
         for (int node = 0; node < kControllers; ++node)
           plane_.DisksOf(node)[0].slowness = Duration::Milliseconds(600);
         for (const int node : {active, broker}) plane_.Kill(node);
       }},
      {"a lost quorum", [&] {
         for (const int controller : {0, 1}) plane_.Kill(controller);
       }}};
  const auto& [name, inject] = faults[random.Below(std::size(faults))];
  name_ = name;
  inject();
}

LastingFault::~LastingFault() {
  plane_.WriteTrace("end of the fault");
  plane_.RepairDisks();
  plane_.wire().HealAll();
  for (int node = 0; node < plane_.nodes(); ++node) {
    plane_.Resume(node);
    if (!plane_.IsUp(node)) plane_.Start(node);
  }
}

}  // namespace conclave::cluster_sim
