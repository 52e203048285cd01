#include "broker/bucket/read_ahead.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "broker/bucket/object_part_cache.h"
#include "broker/bucket/testing/tier_world.h"
#include "broker/bucket/tier_reader.h"
#include "common/base/types/time.h"
#include "common/network/bucket/bucket.h"

namespace conclave::bucket {
namespace {

TEST(ReadAheadTest, ASequentialReaderRarelyWaitsAndDownloadsEachPartOnce) {
  TierWorld world;
  world.Fill(40);
  std::map<std::pair<std::string, uint64_t>, int> downloads;
  world.store.SetFilter([&](const bucket::BucketRequest& request) {
    EXPECT_EQ((++downloads[{request.key, request.range->position}]), 1);
    return absl::OkStatus();
  });
  ObjectPartCache cache(world.client, size_t{1} << 20);
  const TierReader reader(Manifest(cache, world.partition, world.pointer));
  const MonotonicTime start = world.scheduler.now();
  for (Offset from; from.value() < world.pointer.end();)
    from = world.Wait(reader.Read(from, 1'000))->read.next_offset;
  // A request takes 15 ms on average.
  EXPECT_LT(world.scheduler.now() - start,
            Duration::Milliseconds(15) * static_cast<int64_t>(downloads.size()) / 4);
}

TEST(ReadAheadTest, ASingleReadCausesFewDownloads) {
  TierWorld world;
  world.Fill(40);
  const uint64_t before = world.client.counters().requests.at(bucket::BucketRequest::Kind::kGet);
  ObjectPartCache cache(world.client, size_t{1} << 20);
  ASSERT_TRUE(
      world.Wait(TierReader(Manifest(cache, world.partition, world.pointer)).Read(Offset(), 1))
          .ok());
  world.scheduler.RunFor(Duration::Seconds(1));
  EXPECT_EQ(world.client.counters().requests.at(bucket::BucketRequest::Kind::kGet) - before,
            3u + 4u);
}

}  // namespace
}  // namespace conclave::bucket
