#include "broker/server/share/share_partition_members.h"

#include "broker/server/share/share_testing.h"
#include "gmock/gmock.h"

namespace conclave::broker {
namespace {

using SharePartitionMembersTest = ShareTest;

TEST_F(SharePartitionMembersTest, TheRecordsOfABrokenStreamComeAgainAfterOneSecond) {
  Append(0, 2);
  Join("m", "added {} credit: 2").stream.reset();
  Member& other = Join("other", "added {} credit: 2");
  EXPECT_EQ(other.TakeDeliveries(), "");
  RunMilliseconds(1000);
  EXPECT_EQ(other.TakeDeliveries(), "0-1x2 ");
}

TEST_F(SharePartitionMembersTest, OnlyTheSameUserKeepsLocksOnANewStream) {
  const std::string resume =
      "added { held { first_offset: 1 last_offset: 1 delivery_count: 1 } } credit: 5";
  Append(0, 3);
  Join("m", "added {} credit: 3").stream.reset();
  Member& stranger = Join("m", resume, "User:b");
  EXPECT_EQ(Acknowledge(stranger, 1, "ACCEPT"), v1::INVALID_RECORD_STATE);
  Member& member = Join("m", resume);
  EXPECT_EQ(stranger.TakeDeliveries() + member.TakeDeliveries(), "0-0x2 2-2x2 ");
  RunMilliseconds(2000);
  EXPECT_EQ(Acknowledge(member, 1, "ACCEPT"), v1::NONE);
}

TEST_F(SharePartitionMembersTest, AMemberKeepsItsLocksInARemovedPartition) {
  Append(0, 2);
  Member& member = Join("m", "added {} credit: 1");
  Send(member, "removed {} credit: 1");
  EXPECT_EQ(Acknowledge(member, 0, "ACCEPT"), v1::NONE);
  EXPECT_EQ(member.TakeDeliveries(), "0-0x1 ");
}

}  // namespace
}  // namespace conclave::broker
