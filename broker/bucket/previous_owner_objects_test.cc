#include "broker/bucket/previous_owner_objects.h"

#include "broker/bucket/garbage_sweep.h"
#include "broker/bucket/testing/tier_world.h"
#include "gtest/gtest.h"

namespace conclave::bucket {
namespace {

// The first owner has uploaded three objects, and a second one has claimed the bucket.
class PreviousOwnerObjectsTest : public testing::Test {
 protected:
  PreviousOwnerObjectsTest() {
    world_.Fill(2);
    older_ = world_.pointer;
    world_.Fill(1);
    world_.authority.owner = (++world_.owner.number).value();
    EXPECT_EQ(world_.Wait(bucket::ClaimBucket(world_.client, world_.owner)), absl::OkStatus());
  }

  // The first sweep must leave the roots by which the second one decides.
  size_t ObjectsAfterSweeps() {
    GarbageSweep sweep(world_.client, world_.owner);
    for (int i = 0; i < 2; ++i) {
      EXPECT_EQ(world_.Wait(sweep.SweepPartition(world_.manifest(), GarbageSweep::Scope::kAll)),
                absl::OkStatus());
    }
    return world_.Keys(ObjectKind::kRecords).size();
  }
  void ExpireAll() { world_.Expire({.log_start = Offset(world_.pointer.end())}); }
  void BeginFromNothing() {
    world_.pointer.Clear();
    world_.pointer.set_owner(2);
    world_.Fill(2);
  }

  TierWorld world_;
  v1::TierPointer older_;
};

TEST_F(PreviousOwnerObjectsTest, ObjectsWithoutARootStay) {
  for (const std::string& key : world_.Keys(ObjectKind::kRoot)) world_.store.objects().erase(key);
  BeginFromNothing();
  ExpireAll();
  EXPECT_EQ(ObjectsAfterSweeps(), 3u);
}

TEST_F(PreviousOwnerObjectsTest, APartitionThatTheRestoreDidNotKnowStays) {
  BeginFromNothing();
  ExpireAll();
  EXPECT_EQ(ObjectsAfterSweeps(), 3u);
}

TEST_F(PreviousOwnerObjectsTest, ObjectsAfterAnOlderRootStayUntilTheirOffsetsExpire) {
  world_.store.objects().erase(KeyOf(world_.partition, world_.pointer.root().object()));
  world_.pointer = older_;
  world_.Fill(2);
  EXPECT_EQ(ObjectsAfterSweeps(), 5u);
  EXPECT_EQ(world_.Keys(ObjectKind::kRoot).size(), 2u);
  ExpireAll();
  EXPECT_EQ(ObjectsAfterSweeps(), 0u);
}

TEST_F(PreviousOwnerObjectsTest, AReplacedBackupGoes) {
  TierWriter writer = world_.NewPreparedWriter();
  ASSERT_EQ(world_.Wait(writer.TurnIntoBackup()), absl::OkStatus());
  EXPECT_EQ(ObjectsAfterSweeps(), 3u);
  ASSERT_EQ(writer.BeginReplacement(Offset(), /*is_backup=*/true), absl::OkStatus());
  ASSERT_EQ(world_.Wait(writer.FinishReplacement()), absl::OkStatus());
  EXPECT_EQ(ObjectsAfterSweeps(), 0u);
}

}  // namespace
}  // namespace conclave::bucket
