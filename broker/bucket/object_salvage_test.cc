#include "broker/bucket/object_salvage.h"

#include <gtest/gtest.h>

#include <string>

#include "absl/status/status.h"
#include "broker/bucket/testing/tier_world.h"
#include "broker/bucket/tier_writer.h"
#include "common/base/error/status_macros.h"
#include "common/data/feature/release.h"

namespace conclave::bucket {
namespace {

absl::Status RebuildWithoutManifest(TierWorld& world) {
  for (const ObjectKind kind : {ObjectKind::kRoot, ObjectKind::kPage}) {
    for (const std::string& key : world.Keys(kind)) world.store.objects().erase(key);
  }
  ++world.authority.leader_epoch;
  TierWriter writer = world.NewPreparedWriter();
  writer.SetFeatureLevel(kCutLevel);
  writer.BeginRebuild(Offset(world.pointer.log_start()));
  RETURN_IF_ERROR(world.Wait(writer.Salvage(Offset(world.pointer.end()))).status());
  return world.Wait(writer.FinishReplacement());
}

TEST(ObjectSalvageTest, TheObjectsAloneGiveAllRecordsBack) {
  TierWorld world;
  world.Fill(20);
  world.Expire({Offset(world.pointer.end() / 3)});
  const v1::TierPointer before = world.pointer;
  ASSERT_EQ(RebuildWithoutManifest(world), absl::OkStatus());
  EXPECT_EQ(world.pointer.log_start(), before.log_start());
  EXPECT_EQ(world.pointer.end(), before.end());
  EXPECT_EQ(world.Compare(world.pointer), absl::OkStatus());
}

TEST(ObjectSalvageTest, ALostObjectIsNeverSkipped) {
  TierWorld world;
  world.Fill(5);
  world.store.objects().erase(world.Keys(ObjectKind::kRecords)[2]);
  EXPECT_NE(RebuildWithoutManifest(world).message().find("delete-records"), std::string::npos);
  EXPECT_EQ(world.pointer.generation(), 5);
}

TEST(ObjectSalvageTest, TakesNoObjectOfTheLostClusterAfterTheRestoredEnd) {
  TierWorld world;
  world.Fill(5);
  v1::TierHandover& handover = *world.pointer.add_handovers();
  handover.set_owner(world.authority.owner + 1);
  handover.set_offset(1);
  EXPECT_FALSE(RebuildWithoutManifest(world).ok());
  handover.set_offset(world.pointer.end());
  EXPECT_TRUE(RebuildWithoutManifest(world).ok());
  EXPECT_EQ(world.pointer.handovers_size(), 1);
}

}  // namespace
}  // namespace conclave::bucket
