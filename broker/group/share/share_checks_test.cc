#include "broker/group/share/share_checks.h"

#include <gtest/gtest.h>

#include "broker/group/share/share_harness.h"
#include "conclave/internal/link_updates.pb.h"

namespace conclave::group {
namespace {

using ShareChecksTest = ShareHarness;

TEST_F(ShareChecksTest, ANameBelongsToOneKindOfGroup) {
  Reset(0);
  EXPECT_EQ(CommitResult(Commit("g", "", -1, P("t", 0), 1)), v1::GROUP_ID_NOT_FOUND);
  TestMember consumer(*this, "g");
  consumer.Connect();
  EXPECT_EQ(EndOf(consumer.stream()), v1::INCONSISTENT_GROUP_PROTOCOL);
  v1::CopyOffsetsRequest copy;
  copy.add_offsets();
  Call<v1::CopyOffsetsResponse>(&GroupCoordinator::CopyOffsets, copy);
  EXPECT_EQ(code(), v1::INCONSISTENT_GROUP_PROTOCOL);

  Call<v1::DeleteGroupResponse>(&GroupCleaner::DeleteGroup, {});
  EXPECT_EQ(CommitResult(Commit("g", "", -1, P("t", 0), 1)), v1::NONE);
  Heartbeat("a", 0);
  EXPECT_EQ(code(), v1::INCONSISTENT_GROUP_PROTOCOL);
  EXPECT_EQ(Reset(0), v1::GROUP_ID_NOT_FOUND);
  Claim(0);
  EXPECT_EQ(code(), v1::GROUP_ID_NOT_FOUND);
}

TEST_F(ShareChecksTest, ShareGroupsNeedTheirFeatureLevel) {
  coordinator->SetConfig({.feature_level = [] { return kShareLevel - 1; }});
  Heartbeat("a", 0);
  EXPECT_EQ(code(), v1::UNSUPPORTED_VERSION);
  EXPECT_EQ(Reset(0), v1::UNSUPPORTED_VERSION);
}

TEST_F(ShareChecksTest, AFullGroupRefusesOnlyNewMembers) {
  coordinator->SetConfig({.max_members_per_group = 1});
  for (const std::string member : {"a", "a", "b"}) {
    Heartbeat(member, 0);
    EXPECT_EQ(code(), member == "a" ? v1::NONE : v1::GROUP_MAX_SIZE_REACHED);
  }
}

}  // namespace
}  // namespace conclave::group
