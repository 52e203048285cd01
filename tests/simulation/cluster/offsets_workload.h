#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_OFFSETS_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_OFFSETS_WORKLOAD_H_

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "common/base/random/random.h"
#include "common/network/rpc/method.h"
#include "conclave/v1/group.pb.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/recorder.h"

namespace conclave::cluster_sim {

// A client that commits increasing offsets for a group without members, while others read them. A
// committed offset must behave like a register (rule 12 of the history checker). A read that begins
// after an acknowledged commit must return its offset or a later one, and never an offset that
// nobody committed.
class OffsetsWorkload {
 public:
  struct Counters {
    uint64_t committed = 0;
    uint64_t unknown = 0;
    uint64_t read = 0;
    uint64_t refused = 0;
    // How often another broker became the coordinator.
    uint64_t moves = 0;
  };

  // `recorder` must outlive this object.
  OffsetsWorkload(Cluster& cluster, const Random& random, Recorder& recorder, std::string topic);

  void Start();
  void Stop() { running_ = false; }
  bool idle() const { return open_ == 0; }
  const Counters& counters() const { return counters_; }
  // The error of the last request that failed.
  const absl::Status& last_failure() const { return last_failure_; }

 private:
  // Sends a request to the broker that is known as the coordinator, if there is one.
  template <class Request, class Response>
  void Call(const Method<Request, Response>& method, const Request& request,
            std::function<void(absl::StatusOr<Response>)> done);
  void CommitNext();
  void ReadNext();
  void Refused(const absl::Status& why);
  void Found(const std::string& coordinator);
  std::string AnyBroker();

  Cluster& cluster_;
  Recorder& recorder_;
  Random random_;
  const std::string topic_;
  std::string coordinator_;
  bool running_ = false;
  int open_ = 0;
  int64_t tried_ = 0;
  int64_t acknowledged_ = -1;
  Counters counters_;
  absl::Status last_failure_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_OFFSETS_WORKLOAD_H_
