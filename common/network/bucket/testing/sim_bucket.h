#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_TESTING_SIM_BUCKET_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_TESTING_SIM_BUCKET_H_

#include <functional>
#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "common/network/bucket/bucket.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::bucket {

// A bucket in memory for simulations, with the faults of real stores. Its behavior depends only on
// the calls and on `random`. The scheduler must outlive it.
class SimBucket : public Bucket {
 public:
  // The numbers are probabilities for each request.
  struct Faults {
    // The store throttles the request, and does not carry it out.
    double throttled = 0;
    // The store carries out the request, but the answer is lost.
    double lost_answer = 0;
    // The request fails, but the store carries it out up to `longest_lateness` later.
    double late = 0;
    // A read returns one wrong bit.
    double flipped_bit = 0;
    Duration longest_lateness = Duration::Seconds(600);
    // A request and its answer each need up to this time.
    Duration longest_delay = Duration::Milliseconds(15);
  };
  // Returns an error to make the request fail without an effect.
  using Filter = std::function<absl::Status(const BucketRequest&)>;

  SimBucket(SimScheduler& scheduler, Random random) : scheduler_(scheduler), random_(random) {}

  void Send(BucketRequest request, Done done) override;

  void SetFaults(const Faults& faults) { faults_ = faults; }
  // The bucket calls `filter` for each request at the moment at which that would take effect.
  void SetFilter(Filter filter) { filter_ = std::move(filter); }
  // The contents by their keys. Tests may change them.
  std::map<std::string, std::string>& objects() { return objects_; }

 private:
  void Receive(BucketRequest request, Done done);
  absl::StatusOr<BucketResponse> Apply(const BucketRequest& request);
  absl::StatusOr<BucketResponse> Get(const BucketRequest& request);
  BucketResponse List(const BucketRequest& request);
  Duration UpTo(Duration longest) {
    return Duration::Nanoseconds(random_.Between(0, longest.nanoseconds()));
  }

  SimScheduler& scheduler_;
  Random random_;
  Faults faults_;
  Filter filter_;
  std::map<std::string, std::string> objects_;
  Lifetime lifetime_;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_TESTING_SIM_BUCKET_H_
