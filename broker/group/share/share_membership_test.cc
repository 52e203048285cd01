#include "broker/group/share/share_membership.h"

#include <gtest/gtest.h>

#include "broker/group/classic/classic_coordinator.h"
#include "broker/group/share/share_harness.h"
#include "common/base/error/error.h"

namespace conclave::group {
namespace {

using ShareMembershipTest = ShareHarness;

int AssignedCount(const v1::ShareHeartbeatResponse& response) {
  const auto& topics = response.assignment().topics();
  return topics.empty() ? 0 : topics[0].partitions_size();
}

TEST_F(ShareMembershipTest, KafkasMembersDivideThePartitionsAndOthersGetAll) {
  EXPECT_EQ(AssignedCount(Heartbeat("a", 0)), 2);
  EXPECT_EQ(AssignedCount(Heartbeat("b", 0)), 1);
  EXPECT_EQ(AssignedCount(Heartbeat("all", 0, /*reads_all=*/true)), 2);
  EXPECT_EQ(Heartbeat("a", 1).member_epoch(), 2);
  // That response may have been lost.
  EXPECT_EQ(AssignedCount(Heartbeat("a", 1)), 1);
  EXPECT_FALSE(Heartbeat("a", 2).has_assignment());
  EXPECT_FALSE(Heartbeat("all", 3).has_assignment());
  SetTopic("t", 6);
  EXPECT_EQ(AssignedCount(Heartbeat("a", 2)), 3);
  EXPECT_EQ(AssignedCount(Heartbeat("all", 3)), 6);
  EXPECT_EQ(Heartbeat("b", -1).member_epoch(), -1);
  EXPECT_EQ(AssignedCount(Heartbeat("a", 2)), 6);
  Heartbeat("a", 99);
  EXPECT_EQ(code(), v1::FENCED_MEMBER_EPOCH);
}

TEST_F(ShareMembershipTest, MembersSurviveAFailoverUntilTheirSessionsExpire) {
  Heartbeat("a", 0);
  Heartbeat("all", 0, /*reads_all=*/true);
  FailOver();
  EXPECT_EQ(Reset(0), v1::NON_EMPTY_GROUP);
  EXPECT_EQ(Heartbeat("a", 1).heartbeat_interval_ms(), 5000);
  EXPECT_FALSE(Heartbeat("a", 1).has_assignment());
  Wait(Duration::Seconds(10));
  Heartbeat("all", 2);
  EXPECT_EQ(code(), v1::UNKNOWN_MEMBER_ID);
  EXPECT_EQ(Stored()->members.size(), 1u);
  Wait(Duration::Seconds(35));
  EXPECT_EQ(Reset(0), v1::NONE);
}

TEST_F(ShareMembershipTest, AWorkerOfADeletedGroupIsNotAskedToRejoin) {
  Heartbeat("kafka", 1);
  EXPECT_EQ(code(), v1::UNKNOWN_MEMBER_ID);
  Heartbeat("worker", 1, /*reads_all=*/true);
  EXPECT_EQ(code(), v1::POLICY_VIOLATION);
  Heartbeat("worker", -1, /*reads_all=*/true);
  EXPECT_EQ(code(), v1::UNKNOWN_MEMBER_ID);
}

TEST_F(ShareMembershipTest, SessionsFollowFailedAppends) {
  Heartbeat("a", 0);
  fail_appends = MakeError(v1::NOT_ENOUGH_REPLICAS, "test");
  Heartbeat("b", 0);
  Heartbeat("a", -1);
  EXPECT_EQ(code(), v1::NOT_ENOUGH_REPLICAS);
  fail_appends = absl::OkStatus();
  Wait(Duration::Seconds(45));
  EXPECT_TRUE(Stored()->members.empty());
}

TEST_F(ShareMembershipTest, AClassicMemberCannotJoinButAnOperatorCanRemoveMembers) {
  ClassicCoordinator classic(*coordinator);
  Heartbeat("a", 0);
  v1::JoinGroupRequest join;
  join.set_group("g");
  join.set_session_timeout_ms(10'000);
  join.set_protocol_type("connect");
  join.add_protocols()->set_name("p");
  classic.JoinGroup(last_ = NewRequest(), join, now);
  v1::LeaveGroupRequest leave;
  leave.set_group("g");
  leave.add_members()->set_member_id("a");
  classic.LeaveGroup(NewRequest(), leave, now);
  CoordinatorHarness::Run();
  EXPECT_EQ(code(), v1::INCONSISTENT_GROUP_PROTOCOL);
  EXPECT_TRUE(Stored()->members.empty());
}

}  // namespace
}  // namespace conclave::group
