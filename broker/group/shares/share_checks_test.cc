#include "broker/group/shares/share_checks.h"

#include <gtest/gtest.h>

#include "broker/group/shares/share_harness.h"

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

  Call<v1::DeleteGroupResponse>(&GroupCoordinator::DeleteGroup, {});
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

TEST_F(ShareChecksTest, LimitsRefuseOnlyWhatIsNew) {
  coordinator->SetConfig(
      {.max_members_per_group = 1, .max_share_groups = 1, .max_share_partitions = 1});
  EXPECT_EQ(Reset(0), v1::NONE);
  EXPECT_EQ(Reset(0, 1), v1::POLICY_VIOLATION);
  EXPECT_EQ(Reset(1), v1::NONE);
  for (const std::string member : {"a", "a", "b"}) {
    Heartbeat(member, 0);
    EXPECT_EQ(code(), member == "a" ? v1::NONE : v1::GROUP_MAX_SIZE_REACHED);
  }
  group_ = "other";
  Heartbeat("a", 0);
  EXPECT_EQ(code(), v1::POLICY_VIOLATION);

  group_ = "g";
  coordinator->SetConfig({.max_share_ranges = 1});
  Claim(0);
  EXPECT_EQ(Store(1, 9, {{0, {Range(1, 2), Range(3, 4)}}}), v1::NONE);
  Claim(0, 0, 1);
  EXPECT_EQ(code(), v1::POLICY_VIOLATION);
}

}  // namespace
}  // namespace conclave::group
