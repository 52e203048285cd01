#include "common/network/bucket/bucket_client.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/types/time.h"
#include "common/network/bucket/testing/bucket_world.h"

namespace conclave::bucket {
namespace {

// A bucket that answers only when the test does.
struct HangingBucket : Bucket {
  void Send(BucketRequest request, Done done) override {
    calls.emplace_back(request.key, std::move(done));
  }
  std::deque<std::pair<std::string, Done>> calls;
};

TEST(BucketClientTest, RepeatsTemporaryFailuresWithGrowingPauses) {
  BucketWorld world;
  std::vector<MonotonicTime> times;
  world.store.SetFilter([&](const BucketRequest&) {
    times.push_back(world.scheduler.now());
    if (times.size() == 6) return absl::OkStatus();
    return BucketError(times.size() % 2 == 0 ? Failure::kThrottled : Failure::kUnavailable, "busy");
  });
  EXPECT_EQ(world.Wait(world.client.Put("a", Buffer("123"))), absl::OkStatus());
  EXPECT_GE(times[1] - times[0], Duration::Milliseconds(75));
  EXPECT_GE(times[5] - times[4], Duration::Milliseconds(1200));
  EXPECT_EQ(world.client.counters().requests.at(BucketRequest::Kind::kPut), 6u);
  EXPECT_EQ(world.client.counters().failures.at(Failure::kThrottled), 2u);
  EXPECT_EQ(world.client.counters().written_bytes, 3u);
}

TEST(BucketClientTest, GivesUpAndDoesNotRepeatOtherFailures) {
  for (const auto& [failure, attempts] :
       {std::pair(Failure::kUnavailable, 6u), std::pair(Failure::kDenied, 1u)}) {
    BucketWorld world;
    world.store.SetFilter([&](const BucketRequest&) { return BucketError(failure, "no"); });
    EXPECT_EQ(FailureOf(world.Wait(world.client.Delete("a"))), failure);
    EXPECT_EQ(world.client.counters().failures.at(failure), attempts);
  }
}

TEST(BucketClientTest, SendsNoInvalidKey) {
  BucketWorld world;
  EXPECT_EQ(FailureOf(world.Wait(world.client.Put("../a", Buffer()))), Failure::kRefused);
  EXPECT_EQ(FailureOf(world.Wait(world.client.Get("a", ByteRange{1, 0})).status()),
            Failure::kRefused);
  EXPECT_TRUE(world.client.counters().requests.empty());
}

TEST(BucketClientTest, LimitsRunningRequestsAndSkipsCancelledOnes) {
  BucketWorld world;
  HangingBucket bucket;
  BucketClient client(bucket, world.executor, Random(1), {.max_running = 1});
  auto first = client.Delete("first");
  { const auto cancelled = client.Delete("cancelled"); }
  const auto last = client.Delete("last");
  ASSERT_EQ(bucket.calls.size(), 1u);
  bucket.calls[0].second(BucketResponse());
  EXPECT_EQ(world.Wait(std::move(first)), absl::OkStatus());
  ASSERT_EQ(bucket.calls.size(), 2u);
  EXPECT_EQ(bucket.calls[1].first, "last");
}

TEST(BucketClientTest, EndsRequestsThatHangWithoutPilingThemUp) {
  BucketWorld world;
  HangingBucket bucket;
  {
    BucketClient client(bucket, world.executor, Random(1), {.max_running = 2});
    EXPECT_EQ(world.Wait(client.Delete("a")).message(),
              "cannot delete a in the bucket: there was no answer within 60 s");
    ASSERT_EQ(bucket.calls.size(), 2u);
    bucket.calls[0].second(BucketResponse());
    world.scheduler.RunFor(Duration::Seconds(1));
  }
  bucket.calls[1].second(BucketResponse());
  world.scheduler.RunFor(Duration::Seconds(1));
  EXPECT_EQ(bucket.calls.size(), 2u);
}

TEST(BucketClientTest, ListsAllPagesUpToALimit) {
  BucketWorld world;
  for (int i = 0; i < 50; ++i) world.store.objects()[absl::StrCat("a/", i)] = "";
  EXPECT_EQ(world.Wait(world.client.ListAll("a", 100))->size(), 50u);
  EXPECT_EQ(FailureOf(world.Wait(world.client.ListAll("a", 49)).status()), Failure::kRefused);
}

}  // namespace
}  // namespace conclave::bucket
