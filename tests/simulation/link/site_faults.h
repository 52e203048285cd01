#ifndef CONCLAVE_TESTS_SIMULATION_LINK_SITE_FAULTS_H_
#define CONCLAVE_TESTS_SIMULATION_LINK_SITE_FAULTS_H_

#include <functional>
#include <string>

#include "common/base/random/random.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "tests/simulation/cluster/directory_faults.h"
#include "tests/simulation/cluster/nemesis.h"
#include "tests/simulation/cluster/reassignment_workload.h"
#include "tests/simulation/cluster/swarm.h"
#include "tests/simulation/controllers/fault_schedule.h"
#include "tests/simulation/link/link_operator.h"
#include "tests/simulation/link/site.h"
#include "tests/simulation/link/site_history.h"

namespace conclave::link_sim {

// Injects the faults of the cluster simulation into the source of `link`, moves its replicas, and
// cuts the connections of the link. The faults begin at once, and end after `duration`. Keep this
// object until the simulation ends.
class SiteFaults : private FaultSchedule {
 public:
  // The faults prefer the leader of `topic`.
  SiteFaults(LinkOperator& link, const cluster_sim::Swarm& swarm, const std::string& topic,
             const Random& random, Duration duration);

 private:
  void CutLink();
  void ResetConnections();
  void End();

  LinkOperator& link_;
  Site& site_;
  cluster_sim::Nemesis nemesis_;
  cluster_sim::DirectoryFaults directories_;
  cluster_sim::ReassignmentWorkload moves_;
};

// Elects a replica that lacks the records of the last seconds. The cluster must be whole.
// `while_down` runs while no replica is up.
void ElectStaleReplica(Site& site, const Place& place, const std::function<void()>& while_down);

}  // namespace conclave::link_sim

#endif  // CONCLAVE_TESTS_SIMULATION_LINK_SITE_FAULTS_H_
