#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_BUCKET_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_BUCKET_WORKLOAD_H_

#include <string>
#include <vector>

#include "common/base/random/random.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/method.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/consumer_workload.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/cluster/recorder.h"
#include "tests/simulation/controllers/fault_schedule.h"

namespace conclave::cluster_sim {

// An operator who gives the cluster a bucket and switches topics between tiered and local, and a
// store that fails. A late consumer reads the first topic from its start, and so mostly from the
// bucket.
class BucketWorkload : public FaultSchedule {
 public:
  // The references must outlive this object. `partitions` is that of the first topic.
  BucketWorkload(Cluster& cluster, const Random& random, Recorder& recorder, Coverage& coverage,
                 std::vector<std::string> topics, int partitions);

  // Checks that the bucket counts as incomplete only after the store has returned wrong bytes.
  void Observe(const MetadataImage& image);
  // Repairs the store.
  void End();
  // Checks that a flush ends, and that the late consumer reads
  // everything. The producers must have stopped. Returns false after a violation.
  bool CheckFinal();

 private:
  template <class Request, class Response, class Done>
  void Call(const Method<Request, Response>& method, const Request& request, Done done);
  // Repeats the request until `accepts` returns true for its response. Otherwise reports `what`.
  template <class Request, class Response, class Accepts>
  bool Repeat(const Method<Request, Response>& method, const Request& request,
              const std::string& what, Accepts accepts);
  void SetBucket();
  void ChangeTopic(const std::string& topic, bool is_tiered);
  void ChangeFaults();
  void BeginOutage();

  Cluster& cluster_;
  Coverage& coverage_;
  const std::vector<std::string> topics_;
  ConsumerWorkload consumer_;
  bool has_bucket_ = false;
  bool has_flipped_bits_ = false;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_BUCKET_WORKLOAD_H_
