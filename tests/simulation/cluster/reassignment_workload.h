#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_REASSIGNMENT_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_REASSIGNMENT_WORKLOAD_H_

#include <string>
#include <utility>

#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "tests/simulation/cluster/cluster.h"

namespace conclave::cluster_sim {

// An administrator who moves replicas between brokers, for a topic and for committed offsets. Does
// not wait until the previous move has finished.
class ReassignmentWorkload {
 public:
  // No partition gets fewer than `least` replicas.
  ReassignmentWorkload(Cluster& cluster, const Random& random, std::string topic, int partitions,
                       int least)
      : cluster_(cluster),
        random_(random),
        topic_(std::move(topic)),
        partitions_(partitions),
        least_(least) {}

  void Start(Duration mean_pause);
  void Stop() { running_ = false; }

 private:
  void Next();
  v1::ReassignPartitionsRequest AnyMove();

  Cluster& cluster_;
  Random random_;
  const std::string topic_;
  const int partitions_;
  const int least_;
  Duration mean_pause_;
  bool running_ = false;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_REASSIGNMENT_WORKLOAD_H_
