#ifndef CONCLAVE_TESTS_SIMULATION_LINK_STOPPING_WORKER_H_
#define CONCLAVE_TESTS_SIMULATION_LINK_STOPPING_WORKER_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <string>

#include "client/share/share_consumer.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/link/site.h"

namespace conclave::link_sim {

// A member of a share group that leaves after a number of jobs. The site must outlive it.
class StoppingWorker {
 public:
  explicit StoppingWorker(Site& site)
      : site_(site), host_(site.cluster().scheduler(), site.plane().network(), "worker") {}
  ~StoppingWorker() { host_.executor().Stop(); }

  // Accepts `count` jobs, and returns their offsets. It keeps the job at `unfinished` locked.
  std::multiset<int64_t> Work(client::ShareOptions options, size_t count, int64_t unfinished = -1);

 private:
  Site& site_;
  cluster_sim::ClientHost host_;
  std::unique_ptr<client::ShareConsumer> consumer_;
};

}  // namespace conclave::link_sim

#endif  // CONCLAVE_TESTS_SIMULATION_LINK_STOPPING_WORKER_H_
