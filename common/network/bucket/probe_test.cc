#include "common/network/bucket/probe.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/testing/bucket_world.h"

namespace conclave::bucket {
namespace {

TEST(ProbeTest, PassesOnAGoodBucketAndLeavesNothing) {
  BucketWorld world;
  EXPECT_EQ(world.Wait(WriteProbe(world.client, "1")), absl::OkStatus());
  EXPECT_EQ(world.Wait(ReadProbe(world.client, "1")), absl::OkStatus());
  EXPECT_EQ(world.Wait(RemoveProbe(world.client, "1")), absl::OkStatus());
  EXPECT_TRUE(world.store.objects().empty());
}

TEST(ProbeTest, NoticesANodeWithAnotherStore) {
  BucketWorld writer;
  BucketWorld reader;
  EXPECT_EQ(writer.Wait(WriteProbe(writer.client, "1")), absl::OkStatus());
  EXPECT_THAT(std::string(reader.Wait(ReadProbe(reader.client, "1")).message()),
              testing::HasSubstr("the same store"));
}

TEST(ProbeTest, NoticesAStoreThatIgnoresConditionsOrChangesBytesOrKeepsDeletedObjects) {
  BucketWorld world;
  world.store.SetFilter([&](const BucketRequest& request) {
    if (request.kind == BucketRequest::Kind::kPutIfAbsent) world.store.objects().erase(request.key);
    if (request.kind == BucketRequest::Kind::kGet)
      world.store.objects().emplace(request.key, "cached");
    return absl::OkStatus();
  });
  EXPECT_THAT(std::string(world.Wait(WriteProbe(world.client, "1")).message()),
              testing::HasSubstr("If-None-Match"));
  world.store.SetFaults({.flipped_bit = 1});
  EXPECT_EQ(FailureOf(world.Wait(ReadProbe(world.client, "1"))), Failure::kDamaged);
  EXPECT_THAT(std::string(world.Wait(RemoveProbe(world.client, "1")).message()),
              testing::HasSubstr("after its deletion"));
}

}  // namespace
}  // namespace conclave::bucket
