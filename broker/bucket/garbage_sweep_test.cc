#include "broker/bucket/garbage_sweep.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "broker/bucket/testing/tier_world.h"
#include "common/base/error/error.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {
namespace {

class GarbageSweepTest : public testing::Test {
 protected:
  absl::Status Run(GarbageSweep::Scope scope) {
    return world_.Wait(sweep_.SweepPartition(world_.manifest(), scope));
  }
  // Adds an object at the end of the tier that no manifest uses, and returns its key.
  std::string AddOrphan(int32_t owner, int64_t generation) {
    const ObjectName name = {ObjectKind::kRecords,
                             Offset(world_.pointer.end()),
                             {owner, LeaderEpoch(), BrokerEpoch()},
                             generation};
    return world_.store.objects()
        .emplace(KeyOf(world_.partition, name.ToString()), "orphan")
        .first->first;
  }
  bool Exists(const std::string& key) { return world_.store.objects().contains(key); }

  TierWorld world_;
  GarbageSweep sweep_{world_.client, world_.owner};
};

TEST_F(GarbageSweepTest, FreesExpiredObjectsAndKeepsTheOthers) {
  world_.Fill(30);
  world_.Expire({.log_start = Offset(world_.pointer.end() - 1)});
  EXPECT_EQ(Run(GarbageSweep::Scope::kExpired), absl::OkStatus());
  EXPECT_EQ(world_.Keys(ObjectKind::kRoot).size(), 1u);
  EXPECT_EQ(world_.Keys(ObjectKind::kPage).size(), 0u);
  EXPECT_EQ(world_.Keys(ObjectKind::kRecords).size(), 1u);
  EXPECT_EQ(sweep_.deleted_objects(), 30u + 13u + 29u);
  EXPECT_EQ(world_.Compare(world_.pointer), absl::OkStatus());
}

TEST_F(GarbageSweepTest, DeletesOrphansButNeitherRunningUploadsNorUnknownObjects) {
  world_.Fill(3);
  const std::string failed = AddOrphan(1, 3);
  const std::string running = AddOrphan(1, 4);
  const std::string of_next_owner = AddOrphan(2, 1);
  world_.store.objects()[failed + ".copy"] = "";
  EXPECT_EQ(Run(GarbageSweep::Scope::kExpired), absl::OkStatus());
  EXPECT_TRUE(Exists(failed));
  EXPECT_EQ(Run(GarbageSweep::Scope::kAll), absl::OkStatus());
  EXPECT_FALSE(Exists(failed));
  EXPECT_TRUE(Exists(running) && Exists(of_next_owner) && Exists(failed + ".copy"));
}

TEST_F(GarbageSweepTest, DeletesNothingAfterARestoreHasClaimedTheBucket) {
  world_.Fill(3);
  bucket::Owner restored = world_.owner;
  ++restored.number;
  ASSERT_EQ(world_.Wait(bucket::ClaimBucket(world_.client, restored)), absl::OkStatus());
  const auto before = world_.store.objects();
  EXPECT_EQ(ErrorCodeOf(Run(GarbageSweep::Scope::kAll)), v1::POLICY_VIOLATION);
  EXPECT_EQ(ErrorCodeOf(world_.Wait(sweep_.PurgeTopic(world_.partition.topic))),
            v1::POLICY_VIOLATION);
  // The new owner must not sweep by the pointer from its backup either.
  EXPECT_EQ(world_.Wait(GarbageSweep(world_.client, restored)
                            .SweepPartition(world_.manifest(), GarbageSweep::Scope::kAll)),
            absl::OkStatus());
  EXPECT_TRUE(world_.store.objects() == before);
}

TEST_F(GarbageSweepTest, KeepsTheOldRootsIfTheCommittedOneIsDamaged) {
  world_.Fill(3);
  // The root is in the cache when it is damaged.
  ASSERT_TRUE(world_.Wait(world_.manifest().Root()).ok());
  world_.store.objects()[KeyOf(world_.partition, world_.pointer.root().object())][0] ^= 1;
  EXPECT_EQ(bucket::FailureOf(Run(GarbageSweep::Scope::kAll)), bucket::Failure::kDamaged);
  EXPECT_EQ(sweep_.deleted_objects(), 0u);
}

TEST_F(GarbageSweepTest, PurgesOnlyItsTopic) {
  world_.Fill(5);
  const std::string other =
      KeyOf({TopicId::FromRandom(1, 3), PartitionIndex()}, world_.pointer.root().object());
  world_.store.objects()[other] = "";
  EXPECT_EQ(world_.Wait(sweep_.PurgeTopic(world_.partition.topic)), absl::OkStatus());
  EXPECT_EQ(world_.store.objects(),
            (std::map<std::string, std::string>{{"owners/1", world_.store.objects()["owners/1"]},
                                                {other, ""}}));
}

}  // namespace
}  // namespace conclave::bucket
