#include "broker/server/share/record_dispatcher.h"

#include "broker/server/share/share_testing.h"
#include "common/base/error/error.h"
#include "gmock/gmock.h"

namespace conclave::broker {
namespace {

using RecordDispatcherTest = ShareTest;

TEST_F(RecordDispatcherTest, AReplacedLeaderDeliversNothingAndRefundsTheCredit) {
  Append(0, 2);
  // Broker 2 never confirms the leadership.
  world_.Lead(*Find(0), LeaderEpoch(2), {BrokerId(1), BrokerId(2)});
  Member& member = Join("m", "added {} credit: 1");
  EXPECT_EQ(member.TakeDeliveries(), "");
  Resign(0);
  RunMilliseconds(1);
  EXPECT_EQ(member.TakeDeliveries(), "NOT_LEADER_OR_FOLLOWER ");
  world_.Lead(*Find(0), LeaderEpoch(3));
  Send(member, "added {}");
  EXPECT_EQ(member.TakeDeliveries(), "0-0x1 ");
}

TEST_F(RecordDispatcherTest, WaitingMembersTakeTurns) {
  Append(0, 0);
  Member& first = Join("1", "added {} credit: 9");
  Member& second = Join("2", "added {} credit: 9");
  for (int i = 0; i < 4; ++i) {
    Append(0, 1);
    RunMilliseconds(20);
  }
  EXPECT_EQ(first.TakeDeliveries(), "0-0x1 2-2x1 ");
  EXPECT_EQ(second.TakeDeliveries(), "1-1x1 3-3x1 ");
}

}  // namespace
}  // namespace conclave::broker
