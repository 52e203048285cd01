#include "broker/bucket/cut_commits.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <string>

#include "broker/bucket/format/object_name.h"
#include "broker/bucket/object_part_cache.h"
#include "broker/bucket/testing/tier_world.h"

namespace conclave::bucket {
namespace {

absl::StatusOr<std::set<ProducerId>> FindWithEmptyCache(TierWorld& world, Offset from) {
  ObjectPartCache cache(world.client, /*capacity_bytes=*/1 << 20);
  return world.Wait(FindCutCommits(world.client, {cache, world.partition, world.pointer}, from));
}

void EraseAll(TierWorld& world, ObjectKind kind) {
  for (const std::string& key : world.Keys(kind)) world.store.objects().erase(key);
}

TEST(CutCommitsTest, TheRootAndTheRecordsShowTheSameOutcomes) {
  int aborted = 0;
  int committed = 0;
  for (int objects = 1; objects < 30; ++objects) {
    TierWorld world;
    world.Fill(objects);
    Offset first_open(world.pointer.end());
    std::set<ProducerId> expected;
    for (const auto& cut : world.source.CutTransactions(Offset(world.pointer.end()))) {
      first_open = std::min(first_open, Offset(cut.first_offset()));
      ++(cut.is_aborted() ? aborted : committed);
      if (!cut.is_aborted()) expected.emplace(cut.producer_id());
    }
    EXPECT_EQ(FindWithEmptyCache(world, first_open).value(), expected);
    EraseAll(world, ObjectKind::kRoot);
    EXPECT_EQ(FindWithEmptyCache(world, first_open).value(), expected);
  }
  EXPECT_GT(std::min(aborted, committed), 2);
}

TEST(CutCommitsTest, AnUnknownOutcomeIsAnError) {
  TierWorld world;
  world.Fill(3);
  EraseAll(world, ObjectKind::kRoot);
  EraseAll(world, ObjectKind::kRecords);
  EXPECT_THAT(std::string(FindWithEmptyCache(world, Offset(0)).status().message()),
              testing::HasSubstr("Put one of these objects back"));
}

}  // namespace
}  // namespace conclave::bucket
