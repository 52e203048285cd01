#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_STALE_LEADERS_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_STALE_LEADERS_H_

#include <array>
#include <cstdint>
#include <map>
#include <string>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "tests/simulation/controllers/control_plane.h"

namespace conclave::cluster_sim {

// Checks that a broker does not answer as the leader of a partition for much longer than a session
// timeout after another broker has begun to lead it. Also checks that a broker has no lease left
// at the moment at which the controller fences it because no node hears from it.
class StaleLeaders {
 public:
  // `plane` must outlive this object.
  explicit StaleLeaders(control_sim::ControlPlane& plane) : plane_(plane) {}

  // Returns "" if there is no violation. Call it after every event.
  std::string Check();

 private:
  std::string CheckSilentFencings();
  std::string CheckHasNoLease(int node);
  std::string CheckLeader(int node, const broker::ReplicaManager& shard,
                          const broker::Replica& replica);

  control_sim::ControlPlane& plane_;
  MonotonicTime next_check_;
  // The greatest term in which a controller was active, and each controller's last count.
  Term newest_term_;
  std::array<uint64_t, control_sim::ControlPlane::kControllers> silent_fencings_{};
  // When the leader of each epoch was first seen.
  std::map<PartitionId, std::map<LeaderEpoch, MonotonicTime>> first_seen_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_STALE_LEADERS_H_
