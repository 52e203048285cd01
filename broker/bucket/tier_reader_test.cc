#include "broker/bucket/tier_reader.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "broker/bucket/format/object_name.h"
#include "broker/bucket/testing/tier_world.h"
#include "common/base/error/error.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {
namespace {

TEST(TierReaderTest, ReturnsTheLogAndItsAbortedTransactions) {
  TierWorld world;
  world.Fill(30);
  const Offset end(world.pointer.end());
  ASSERT_NE(world.source.Bytes(Offset(), end, true), world.source.Bytes(Offset(), end, false));
  EXPECT_EQ(world.Compare(world.pointer), absl::OkStatus());
}

TEST(TierReaderTest, ReturnsOneBatchForATinyLimitAndNothingOutsideTheTier) {
  TierWorld world;
  world.Fill(3);
  world.Expire({.log_start = Offset(5)});
  const TierReader reader(world.manifest());
  for (Offset from(5); from.value() < world.pointer.end(); ++from) {
    EXPECT_EQ(world.Wait(reader.Read(from, 1))->read.batches.ToString(),
              world.source.Bytes(from, from + 1, false));
  }
  for (const int64_t from : {int64_t{4}, world.pointer.end()}) {
    EXPECT_EQ(ErrorCodeOf(world.Wait(reader.Read(Offset(from), 1)).status()), v1::INVALID_REQUEST);
  }
}

TEST(TierReaderTest, SearchesOnlyVisibleRecordsByTheirUnsortedTimestamps) {
  const auto offset_of = [](const std::optional<log::TimestampedOffset>& found) {
    return found ? found->offset.value() : -1;
  };
  TierWorld world;
  const int64_t begin_ms = world.clock.WallNow().unix_millis();
  world.Fill(12);
  const Offset end(world.pointer.end());
  for (Offset start; start <= end; start += start + 20 < end ? 13 : 1) {
    world.Expire({.log_start = start});
    const TierReader reader(world.manifest());
    for (int i = 0; i < 10; ++i) {
      const int64_t time =
          begin_ms + 60'000 * world.random.Between(1, 13) - world.random.Between(0, 5'000);
      EXPECT_EQ(offset_of(*world.Wait(reader.FindTimestamp(time))),
                offset_of(world.source.FindTimestamp(time, start, end)));
    }
    const auto latest = *world.Wait(reader.FindMaxTimestamp());
    EXPECT_EQ(offset_of(latest),
              offset_of(world.source.FindTimestamp(latest ? latest->timestamp_ms : 0, start, end)));
    EXPECT_FALSE(world.source.FindTimestamp(latest ? latest->timestamp_ms + 1 : 0, start, end));
  }
}

TEST(TierReaderTest, ReportsDamageOfAnyObjectAsAStorageError) {
  TierWorld world;
  world.Fill(5);
  std::vector<std::string> keys = world.Keys(ObjectKind::kRecords);
  keys.push_back(world.Keys(ObjectKind::kPage).at(0));
  keys.push_back(KeyOf(world.partition, world.pointer.root().object()));
  for (const std::string& key : keys) {
    const std::string good = world.store.objects()[key];
    for (size_t at = 0; at < good.size(); at += 97) {
      world.store.objects()[key][at] ^= 1;
      EXPECT_EQ(bucket::FailureOf(world.Compare(world.pointer)), bucket::Failure::kDamaged)
          << key << " " << at;
      world.store.objects()[key] = good;
    }
    world.store.objects().erase(key);
    EXPECT_EQ(ErrorCodeOf(world.Compare(world.pointer)), v1::STORAGE_ERROR);
    world.store.objects()[key] = good;
  }
}

}  // namespace
}  // namespace conclave::bucket
