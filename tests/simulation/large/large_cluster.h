#ifndef CONCLAVE_TESTS_SIMULATION_LARGE_LARGE_CLUSTER_H_
#define CONCLAVE_TESTS_SIMULATION_LARGE_LARGE_CLUSTER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "client/producer/producer.h"
#include "tests/simulation/controllers/control_plane.h"

namespace conclave::large_sim {

// A simulated cluster with many brokers in three racks, three replicas of each partition, and the
// balancer. Checks of each event would cost far more than the nodes do. Therefore, it checks the
// metadata and all logs only at the end of each step. A step does nothing after a violation.
class LargeCluster {
 public:
  struct Size {
    int brokers = 100;
    int topics = 100;
    int partitions_per_topic = 100;
  };

  explicit LargeCluster(const Size& size);
  ~LargeCluster() { executor_.Stop(); }

  void CreateTopics();
  // Sends one record to each partition. All of them must be acknowledged.
  void Write();
  void StayIdle(Duration duration);
  // The brokers of one rack lose power. The others must then acknowledge a record for each
  // partition.
  void LoseRack();
  void RestoreRack();
  // Stops and starts the first `count` brokers, each when all replicas are in sync again. One topic
  // gets records during each restart. `on_restarted` gets the number of finished restarts.
  void RestartBrokers(
      int count, const std::function<void(int)>& on_restarted = [](int) {});

  // Returns "" if there was no violation.
  const std::string& violation() const { return plane_.violation(); }
  const SimScheduler& scheduler() { return plane_.scheduler(); }

 private:
  // Runs until `done` returns true. Returns false after a violation.
  bool Await(const std::string& what, const std::function<bool()>& done);
  void SendTo(int topic);
  bool IsServing() const;
  bool IsInSync() const;
  // Returns true if each running replica has committed exactly the records that were sent.
  bool HasAllRecords();
  void FinishStep();

  const Size size_;
  const Random random_{1};
  control_sim::ControlPlane plane_;
  SimClock clock_{plane_.scheduler()};
  SimExecutor executor_{plane_.scheduler(), clock_};
  const std::unique_ptr<Transport> transport_ = plane_.network().Join("client");
  client::Producer producer_;
  // For each topic, the number of records that were sent to each of its partitions.
  std::vector<int64_t> sent_;
  int64_t open_requests_ = 0;
};

}  // namespace conclave::large_sim

#endif  // CONCLAVE_TESTS_SIMULATION_LARGE_LARGE_CLUSTER_H_
