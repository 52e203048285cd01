#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_SHARE_QUEUE_WORKER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_SHARE_QUEUE_WORKER_H_

#include <memory>
#include <string>
#include <vector>

#include "client/share/share_consumer.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/random.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/cluster/share/queue_ledger.h"

namespace conclave::cluster_sim {

// A process with a ShareConsumer. A few of its jobs take longer than their locks last.
class QueueWorker {
 public:
  // The references must outlive this object.
  QueueWorker(Cluster& cluster, QueueLedger& ledger, const Random& random, const std::string& name)
      : cluster_(cluster),
        ledger_(ledger),
        random_(random),
        host_(cluster.scheduler(), cluster.plane().network(), name) {}
  ~QueueWorker() { host_.executor().Stop(); }

  const std::string& name() const { return host_.name(); }
  // Kills the process if it runs, and starts it.
  void Restart(const std::vector<std::string>& topics);
  // Lets the worker fail all its jobs for this time.
  void Break(Duration time) { broken_until_ = cluster_.scheduler().now() + time; }
  void Freeze(Duration time);

 private:
  void Work(MonotonicTime started_at, const client::Job& job);

  Cluster& cluster_;
  QueueLedger& ledger_;
  Random random_;
  ClientHost host_;
  std::unique_ptr<client::ShareConsumer> consumer_;
  MonotonicTime broken_until_;
  int running_ = 0;
  bool runs_alone_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_SHARE_QUEUE_WORKER_H_
