#include "tests/simulation/link/site_faults.h"

#include <vector>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/admin_methods.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::link_sim {

SiteFaults::SiteFaults(LinkOperator& link, const cluster_sim::Swarm& swarm,
                       const std::string& topic, const Random& random, Duration duration)
    : FaultSchedule(link.source().cluster().scheduler(), random),
      link_(link),
      site_(link.source()),
      nemesis_(site_.cluster(), random.Fork("nemesis"), site_.coverage(), topic, link.clients(),
               nullptr, /*acknowledges_unsynced=*/false),
      directories_(site_.cluster(), random.Fork("directories"), site_.coverage(),
                   swarm.loses_disks),
      moves_(site_.cluster(), random.Fork("moves"), topic, /*partitions=*/2, /*least=*/2) {
  if (swarm.damages_journals) nemesis_.DamageJournals();
  nemesis_.EndLeases();
  nemesis_.Begin();
  if (swarm.cluster.directories > 1) directories_.Begin();
  if (swarm.between_moves) moves_.Start(*swarm.between_moves);
  AddFault(0.4, 10, [this] { CutLink(); });
  AddFault(0.5, 2, [this] { ResetConnections(); });
  Begin();
  if (site_.history().image().bucket().is_set())
    site_.plane().bucket().SetFaults({.throttled = 0.05, .lost_answer = 0.05});
  After(duration, [this] { End(); });
  for (Site* site : {&site_, &link.copy()}) site->ExpectFaultsUntil(site_.now() + duration);
}

void SiteFaults::CutLink() {
  site_.coverage().Count("links cut");
  link_.Cut();
  Later(Duration::Seconds(12), [this] { site_.plane().wire().HealAll(); });
}

void SiteFaults::ResetConnections() {
  const std::string broker = ControlPlane::NameOf(site_.plane().AnyBroker(random()));
  for (const std::string& client : link_.clients())
    site_.plane().network().BreakStreams(client, broker);
}

void SiteFaults::End() {
  Finish();
  site_.plane().bucket().SetFaults({});
  moves_.Stop();
  directories_.End();
  nemesis_.End();
}

void ElectStaleReplica(Site& site, const Place& place, const std::function<void()>& while_down) {
  ControlPlane& plane = site.plane();
  const PartitionId id = site.history().IdOf(place);
  const auto state = [&] { return site.history().image().FindPartition(id); };
  std::vector<int> others;
  for (const PartitionReplica& replica : state()->replicas)
    others.push_back(replica.broker.value());
  const int stale = others[others[0] == state()->leader.value() ? 1 : 0];
  std::erase(others, stale);
  const Offset end = plane.FindReplica(stale, id)->log().log_end();
  plane.Kill(stale);
  site.cluster().RunFor(Duration::Milliseconds(site.random().Between(500, 8'000)));
  for (const int node : others) plane.Kill(node);
  site.cluster().RunFor(Duration::Seconds(8));
  site.history().LogOf(place).acknowledged_end = Offset(0);
  site.history().Truncate(place, end, state()->leader_epoch + 1);
  while_down();
  plane.Start(stale);
  v1::ElectLeadersRequest request;
  request.set_type(v1::ELECTION_TYPE_UNCLEAN);
  request.set_topic(place.topic);
  request.add_partitions(place.partition);
  site.RepeatUntil(admin_methods::kElectLeaders, request,
                   [&] { return state()->leader == BrokerId(stale); });
  for (const int node : others) plane.Start(node);
  site.AwaitWhole();
}

}  // namespace conclave::link_sim
