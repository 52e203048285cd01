#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_TESTING_BUCKET_WORLD_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_TESTING_BUCKET_WORLD_H_

#include <glog/logging.h>

#include <cstdint>

#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/bucket/testing/sim_bucket.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::bucket {

// A simulated bucket with one client, for unit tests.
struct BucketWorld {
  explicit BucketWorld(uint64_t seed = 1) : random(seed) {}

  // Runs the simulation until the future is ready, and returns its value.
  template <class T>
  T Wait(Future<T> future) {
    while (!future.is_ready()) CHECK(scheduler.RunOne()) << "the future would never become ready";
    return future.Take();
  }

  Random random;
  SimScheduler scheduler;
  SimClock clock{scheduler};
  SimExecutor executor{scheduler, clock};
  SimBucket store{scheduler, random.Fork("store")};
  BucketClient client{store, executor, random.Fork("client"), {}};
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_TESTING_BUCKET_WORLD_H_
