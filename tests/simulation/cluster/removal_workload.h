#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_REMOVAL_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_REMOVAL_WORKLOAD_H_

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "tests/simulation/cluster/cluster.h"

namespace conclave::cluster_sim {

// A client that deletes records by offset (KIP-107), often up to the middle of a batch. After the
// answer, the log must always start at that offset or later.
class RemovalWorkload {
 public:
  RemovalWorkload(Cluster& cluster, const Random& random, std::string topic, int partitions)
      : cluster_(cluster),
        random_(random),
        topic_(std::move(topic)),
        removed_(static_cast<size_t>(partitions)) {}

  void Start(Duration mean_pause);
  void Stop() { running_ = false; }
  bool idle() const { return open_ == 0; }
  uint64_t done() const { return done_; }
  // Returns "" or which deleted records can be read again. Call this when all partitions have
  // leaders and no request is in flight.
  std::string CheckFinal();

 private:
  void Next();
  void Remove(int partition);

  Cluster& cluster_;
  Random random_;
  const std::string topic_;
  Duration mean_pause_;
  bool running_ = false;
  int open_ = 0;
  uint64_t done_ = 0;
  // For each partition, the offset below which records were deleted.
  std::vector<Offset> removed_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_REMOVAL_WORKLOAD_H_
