#include "common/network/bucket/testing/sim_bucket.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/buffer/buffer.h"
#include "common/base/executor/future.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/testing/bucket_contract.h"
#include "common/network/bucket/testing/bucket_world.h"

namespace conclave::bucket {
namespace {

TEST(SimBucketTest, KeepsTheContract) {
  BucketWorld world;
  ExpectBucketContract(
      [&](BucketRequest request) {
        const Future<absl::StatusOr<BucketResponse>>::Promise result;
        world.store.Send(std::move(request), [result](absl::StatusOr<BucketResponse> response) {
          result.Set(std::move(response));
        });
        return world.Wait(result.future());
      },
      50);
}

TEST(SimBucketTest, CarriesOutALatePutAfterItsError) {
  BucketWorld world;
  world.store.SetFaults({.late = 1, .longest_lateness = Duration::Seconds(1'000'000)});
  EXPECT_EQ(FailureOf(world.Wait(world.client.Put("a", Buffer("1")))), Failure::kUnavailable);
  EXPECT_FALSE(world.store.objects().contains("a"));
  world.scheduler.RunFor(Duration::Seconds(1'000'000));
  EXPECT_TRUE(world.store.objects().contains("a"));
}

}  // namespace
}  // namespace conclave::bucket
