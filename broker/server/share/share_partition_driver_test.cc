#include "broker/server/share/share_partition_driver.h"

#include "broker/server/share/share_testing.h"
#include "broker/share/progress_rules.h"
#include "common/base/error/error.h"
#include "gmock/gmock.h"

namespace conclave::broker {
namespace {

using SharePartitionDriverTest = ShareTest;

TEST_F(SharePartitionDriverTest, FollowsTheSettingsOfTheGroup) {
  Append(0, 1);
  Member& member = Join("m", "added {} credit: 2");
  SetForGroup("share.retry.backoff.ms", "400");
  SetForGroup("share.renew.acknowledge.enable", "false");
  EXPECT_EQ(Acknowledge(member, 0, "RENEW"), v1::INVALID_RECORD_STATE);
  EXPECT_EQ(Acknowledge(member, 0, "RELEASE"), v1::NONE);
  EXPECT_EQ(member.TakeDeliveries(), "0-0x1 ");
  RunMilliseconds(400);
  EXPECT_EQ(member.TakeDeliveries(), "0-0x2 ");
}

TEST_F(SharePartitionDriverTest, AnswersAcknowledgementsWhenTheLeadershipEnds) {
  Append(0, 1);
  Member& member = Join("m", "added {} credit: 1");
  coordinator_error_ = MakeError(v1::NOT_COORDINATOR, "moved");
  EXPECT_EQ(Acknowledge(member, 0, "ACCEPT"), std::nullopt);
  Resign(0);
  RunMilliseconds(200);
  EXPECT_EQ(member.received.results().at(0).error().code(), v1::LEADER_CHANGED_AFTER_APPEND);
  EXPECT_EQ(member.TakeDeliveries(), "0-0x1 NOT_LEADER_OR_FOLLOWER ");
}

TEST_F(SharePartitionDriverTest, NoticesAResetBeforeItServesANewMember) {
  Append(0, 5);
  Join("old", "added {}").stream.reset();
  share::ResetProgress(progress_[0], {Offset(3)});
  Member& member = Join("m", "added {} credit: 9");
  Send(member, "added {}");
  EXPECT_EQ(member.TakeDeliveries(), "FENCED_STATE_EPOCH 3-4x1 ");
}

TEST_F(SharePartitionDriverTest, EndsWithoutMembers) {
  Append(0, 1);
  Join("m", "added {}").stream.reset();
  RunMilliseconds(5000);
  Join("m", "added {}");
  EXPECT_EQ(last_claim_, share::ClaimId(2));
}

TEST_F(SharePartitionDriverTest, KeepsTheLocksInTheNextEpochOfTheSameLeader) {
  Append(0, 1);
  Member& member = Join("m", "added {} credit: 2");
  world_.Lead(*Find(0), Find(0)->leader()->leader_epoch() + 1);
  EXPECT_EQ(Acknowledge(member, 0, "ACCEPT"), v1::NONE);
  EXPECT_EQ(member.TakeDeliveries(), "0-0x1 ");
}

}  // namespace
}  // namespace conclave::broker
