#include "tests/simulation/cluster/lasting_fault.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/match.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/client.h"

namespace conclave::cluster_sim {

using control_sim::ControlPlane;

LastingFault::LastingFault(Cluster& cluster, Random random, const std::string& topic,
                           const std::vector<std::string>& clients)
    : cluster_(cluster), plane_(cluster.plane()), random_(random) {
  const int leader = cluster.LeaderOf(topic, 0);
  const auto& replicas = cluster.StateOf(topic, 0)->replicas;
  const int candidates[] = {leader,
                            leader,
                            leader,
                            replicas[random_.Below(replicas.size())].broker.value(),
                            plane_.Active(),
                            plane_.Active(),
                            static_cast<int>(random_.Below(ControlPlane::kControllers)),
                            -1};
  node_ = candidates[random_.Below(std::size(candidates))];
  if (node_ < 0) {
    BreakSeveralNodes(leader);
  } else {
    name_ = ControlPlane::NameOf(node_) + ", which ";
    random_.Chance(0.5) ? CutFromSomePeers() : BreakNode(topic, clients);
  }
  plane_.WriteTrace("a fault that lasts: " + name_);
}

void LastingFault::BreakSeveralNodes(int leader) {
  if (random_.Chance(0.5)) {
    name_ = "a lost quorum";
    for (const int controller : {0, 1}) plane_.Kill(controller);
    return;
  }
  name_ = "slow controllers that lose the active one and a leader";
  limit_ = Duration::Seconds(60);
  for (int node = 0; node < ControlPlane::kControllers; ++node)
    plane_.DisksOf(node)[0].slowness = Duration::Milliseconds(600);
  for (const int node : {plane_.Active(), leader}) plane_.Kill(node);
}

void LastingFault::CutFromSomePeers() {
  std::vector<std::string> peers;
  while (peers.empty()) {
    // A wrong firewall rule often hits all nodes of one kind.
    const double of_controllers = 0.5 * static_cast<double>(random_.Below(3));
    const double of_brokers = 0.5 * static_cast<double>(random_.Below(3));
    for (int peer = 0; peer < plane_.nodes(); ++peer) {
      if (peer != node_ && plane_.IsUp(peer) &&
          random_.Chance(peer < ControlPlane::kControllers ? of_controllers : of_brokers))
        peers.push_back(ControlPlane::NameOf(peer));
    }
  }
  const uint64_t direction = random_.Below(4);
  const bool can_send = direction == 0;
  const bool can_receive = direction == 1;
  name_ += can_send ? "cannot hear" : can_receive ? "cannot send to" : "is cut from";
  for (const std::string& peer : peers) {
    if (!can_send) plane_.wire().Cut(ControlPlane::NameOf(node_), peer);
    if (!can_receive) plane_.wire().Cut(peer, ControlPlane::NameOf(node_));
    name_ += " " + peer;
  }
}

void LastingFault::BreakNode(const std::string& topic, const std::vector<std::string>& clients) {
  const bool is_broker = node_ >= ControlPlane::kControllers;
  const int disk =
      is_broker ? plane_.DiskWith(node_, *plane_.FindReplica(node_, cluster_.IdOf(topic, 0))) : 0;
  std::vector<std::pair<const char*, std::function<void()>>> faults = {
      {"nobody reaches",
       [&] {
         cluster_.CutOff(node_, 0, plane_.nodes());
         for (const std::string& client : clients)
           plane_.wire().CutBothWays(ControlPlane::NameOf(node_), client);
       }},
      {"is paused", [&] { plane_.Pause(node_); }},
      {"is dead", [&] { plane_.Kill(node_); }},
      {"has a disk that hangs", [&] {
         limit_ = Duration::Seconds(20);
         plane_.HangDisk(node_, Duration::Seconds(30), disk);
         // A controller uses its disk only when the metadata changes.
         cluster_.AlterLater(topic, {{"preallocate", "true"}});
       }}};
  // Unlike a real broker, a simulated one recompresses on a thread of its disk. A hang would stop
  // its appends before they reach the disk, so no sync would reveal the hang.
  if (is_broker && plane_.FindReplica(node_, cluster_.IdOf(topic, 0))->config().compression)
    faults.pop_back();
  if (is_broker) {
    faults.emplace_back("cannot write", [&] { plane_.DiskOf(node_, disk).FailAppendsTo(".log"); });
    faults.emplace_back("has a full disk", [&] { plane_.DiskOf(node_, disk).SetCapacity(0); });
  }
  if (is_broker && cluster_.StateOf(topic, 0)->flush_policy != v1::FLUSH_POLICY_REPLICATED) {
    faults.emplace_back("has a slow disk", [&] {
      // Health names only a disk that is five times slower than the others (decision 0104).
      plane_.EndDiskStalls();
      plane_.DisksOf(node_)[static_cast<size_t>(disk)].slowness = Duration::Seconds(1);
    });
  }
  const auto& [name, inject] = faults[random_.Below(faults.size())];
  name_ += name;
  inject();
}

std::string LastingFault::WhyNotNamed() {
  if (node_ < 0) return "";
  // The operator tries the brokers in turn.
  do {
    asked_ = (asked_ + 1) % plane_.nodes();
  } while (asked_ < ControlPlane::kControllers || asked_ == node_);
  const auto answer = std::make_shared<std::optional<absl::StatusOr<v1::GetHealthResponse>>>();
  constexpr Duration kLimit = Duration::Seconds(6);
  CallMethod(cluster_.transport(), ControlPlane::EndpointTextOf(asked_), admin_methods::kGetHealth,
             v1::GetHealthRequest(), {.deadline = cluster_.scheduler().now() + kLimit},
             cluster_.executor(), [answer](absl::StatusOr<v1::GetHealthResponse> health) {
               *answer = std::move(health);
             });
  if (!cluster_.RunUntil(kLimit * 2, [&] { return answer->has_value(); }))
    return "it does not answer";
  const absl::StatusOr<v1::GetHealthResponse>& health = **answer;
  if (!health.ok()) return Describe(health.status());
  const std::string label =
      node_ < ControlPlane::kControllers ? NodeLabel(NodeId(node_)) : NodeLabel(BrokerId(node_));
  std::string findings = "its findings are:";
  for (const v1::HealthFinding& finding : health->findings()) {
    // Findings that remain come from earlier faults.
    if (!finding.lasts() && absl::StrContains(finding.what() + finding.cause(), label)) return "";
    findings += " " + finding.what() + ".";
  }
  return findings;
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
