#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_ORDER_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_ORDER_WORKLOAD_H_

#include <cstdint>
#include <map>
#include <memory>

#include "common/network/rpc/client.h"
#include "conclave/v1/produce.pb.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/coverage.h"

namespace conclave::cluster_sim {

// A producer without idempotence, whose requests name the partitions of several shards. It checks
// that each response has the order of its request, and that a later request of a stream never gets
// an earlier offset.
class OrderWorkload : private MessageHandler<v1::ProduceResponse> {
 public:
  static constexpr char kTopic[] = "order";
  static constexpr int kPartitions = 6;

  OrderWorkload(Cluster& cluster, const Random& random, Coverage& coverage);
  void Stop() { is_running_ = false; }

 private:
  void SendBurst();
  void OnMessage(v1::ProduceResponse response) override;
  void OnClosed(absl::Status) override { stream_.reset(); }

  Cluster& cluster_;
  Random random_;
  Coverage& coverage_;
  bool is_running_ = true;
  std::unique_ptr<TypedClientStream<v1::ProduceRequest, v1::ProduceResponse>> stream_;
  int64_t last_request_ = 0;
  // The committed offsets of the present stream, by partition and request.
  std::map<int32_t, std::map<int64_t, int64_t>> offsets_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_ORDER_WORKLOAD_H_
