#include "common/network/bucket/ownership.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/types/time.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/testing/bucket_world.h"

namespace conclave::bucket {
namespace {

Owner OwnerFor(int32_t number, uint64_t cluster, uint64_t quorum) {
  return {OwnerNumber(number), ClusterId::FromRandom(1, cluster), QuorumId::FromRandom(2, quorum)};
}

TEST(OwnershipTest, OnlyOneOfTwoClustersGetsTheBucketAlsoIfAnswersAreLost) {
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    BucketWorld world(seed);
    EXPECT_EQ(*world.Wait(FindOwner(world.client)), std::nullopt);
    world.store.SetFaults(
        {.lost_answer = 0.2, .late = 0.2, .longest_lateness = Duration::Seconds(1)});
    auto first = ClaimBucket(world.client, OwnerFor(1, 1, 1));
    const bool has_second_won = world.Wait(ClaimBucket(world.client, OwnerFor(1, 2, 2))).ok();
    const bool has_first_won = world.Wait(std::move(first)).ok();
    world.store.SetFaults({});
    const bool is_first = world.Wait(ClaimBucket(world.client, OwnerFor(1, 1, 1))).ok();
    EXPECT_NE(world.Wait(ClaimBucket(world.client, OwnerFor(1, 2, 2))).ok(), is_first);
    EXPECT_FALSE(is_first ? has_second_won : has_first_won);
  }
}

TEST(OwnershipTest, TheOldClusterNoticesARestore) {
  BucketWorld world;
  for (int32_t number = 1; number <= 10; ++number) {
    ASSERT_EQ(world.Wait(ClaimBucket(world.client, OwnerFor(number, 1, number))), absl::OkStatus());
  }
  EXPECT_EQ(world.Wait(CheckNotReplaced(world.client, OwnerNumber(10))), absl::OkStatus());
  EXPECT_EQ(ErrorCodeOf(world.Wait(CheckNotReplaced(world.client, OwnerNumber(9)))),
            v1::POLICY_VIOLATION);
  world.store.objects()["owners/99.txt"] = "a note";
  EXPECT_EQ(*world.Wait(FindOwner(world.client)), OwnerFor(10, 1, 10));
  const absl::Status status = world.Wait(CheckOwner(world.client, OwnerFor(9, 1, 9)));
  EXPECT_EQ(ErrorCodeOf(status), v1::POLICY_VIOLATION);
  EXPECT_THAT(std::string(status.message()),
              testing::HasSubstr("has taken over the bucket (owners/10)"));
}

TEST(OwnershipTest, NobodyOwnsABucketWithAMissingOrDamagedClaim) {
  BucketWorld world;
  EXPECT_EQ(ErrorCodeOf(world.Wait(CheckOwner(world.client, OwnerFor(1, 1, 1)))),
            v1::POLICY_VIOLATION);
  world.store.objects()["owners/1"] = "";
  EXPECT_EQ(FailureOf(world.Wait(ClaimBucket(world.client, OwnerFor(1, 1, 1)))), Failure::kDamaged);
}

}  // namespace
}  // namespace conclave::bucket
