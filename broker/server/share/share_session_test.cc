#include "broker/server/share/share_session.h"

#include "broker/server/share/share_testing.h"
#include "common/base/error/error.h"
#include "common/data/record/batch_header.h"
#include "gmock/gmock.h"

namespace conclave::broker {
namespace {

using ShareSessionTest = ShareTest;

TEST_F(ShareSessionTest, SendsAsManyRecordsAsTheCreditAllows) {
  Append(0, 1, {.records = 5, .codec = Compression::kLz4});
  Member& member = Join("m", "added {} credit: 2");
  EXPECT_EQ(member.received.deliveries(0).records_size(), 2);
  EXPECT_EQ(member.TakeDeliveries(), "0-1x1 ");
  Send(member, "credit: 9");
  EXPECT_EQ(member.TakeDeliveries(), "2-4x1 ");
  Send(member, "ends_credit: true");
  EXPECT_TRUE(member.received.credit_has_ended());
  Append(0, 3);
  Send(member, "credit: 1");
  EXPECT_EQ(member.TakeDeliveries(), "5-5x1 ");
}

TEST_F(ShareSessionTest, PartitionsTakeTurns) {
  Append(0, 10);
  Append(1, 10);
  Member& member = Join("m", "added {} added { partition: 1 }");
  for (int i = 0; i < 4; ++i) Send(member, "credit: 1");
  EXPECT_EQ(member.TakeDeliveries(), "0-0x1 0-0x1 1-1x1 1-1x1 ");
}

TEST_F(ShareSessionTest, AnAcknowledgedPartitionDoesNotTakeTheCreditOfTheSameRequest) {
  Append(0, 10);
  Append(1, 10);
  Member& member = Join("m", "added {} added { partition: 1 } credit: 1");
  for (int i = 0; i < 5; ++i) {
    const v1::ShareDelivery last = *member.received.deliveries().rbegin();
    Send(member, absl::StrCat("credit: 1 acknowledgements { partition: ", last.partition(),
                              " ranges { type: ACKNOWLEDGE_TYPE_ACCEPT records { first_offset: ",
                              last.acquired(0).first_offset(),
                              " last_offset: ", last.acquired(0).last_offset(), " } } }"));
  }
  EXPECT_EQ(member.TakeDeliveries(), "0-0x1 0-0x1 1-1x1 1-1x1 2-2x1 2-2x1 ");
}

TEST_F(ShareSessionTest, APartitionThatMustReadGetsItsTurn) {
  Append(0, 100);
  Append(1, 1);
  Member& busy = Join("busy", "added {} credit: 1");
  Member& slow = Join("slow", "added {} added { partition: 1 }");
  for (int job = 0; job < 3; ++job) {
    // Only partition 0 keeps its records in memory.
    for (int i = 0; i < 5; ++i) {
      RunMilliseconds(500);
      Send(busy, "credit: 1");
    }
    Send(slow, "credit: 1");
  }
  EXPECT_EQ(slow.received.deliveries().at(1).partition(), 0);
  EXPECT_EQ(slow.received.deliveries().at(2).partition(), 1);
}

TEST_F(ShareSessionTest, APollEndsWithItsFirstRecordsOrItsTime) {
  Append(0, 1);
  Member& member = Join("m", "added {} credit: 5 poll { max_wait_ms: 500 }");
  EXPECT_TRUE(std::exchange(member.received, {}).credit_has_ended());
  Send(member, "credit: 5 poll { max_wait_ms: 500 }");
  EXPECT_FALSE(member.received.credit_has_ended());
  RunMilliseconds(500);
  EXPECT_TRUE(member.received.credit_has_ended());
}

TEST_F(ShareSessionTest, APollTakesFewRecordsOnlyAfterItsResults) {
  Append(0, 2);
  Member& member = Join("m", "added {} credit: 1");
  coordinator_error_ = MakeError(v1::NOT_COORDINATOR, "moved");
  Acknowledge(member, 0, "ACCEPT");
  Send(member, "credit: 5 poll { max_wait_ms: 500 }");
  EXPECT_EQ(member.TakeDeliveries(), "0-0x1 ");
  coordinator_error_ = absl::OkStatus();
  RunMilliseconds(200);
  EXPECT_EQ(member.TakeDeliveries(), "1-1x1 ");
}

TEST_F(ShareSessionTest, AHalfCloseWaitsForResultsAndReleasesTheRest) {
  Append(0, 2);
  Member& member = Join("m", "added {} credit: 2");
  coordinator_error_ = MakeError(v1::NOT_COORDINATOR, "moved");
  EXPECT_EQ(Acknowledge(member, 0, "ACCEPT"), std::nullopt);
  member.stream->HalfClose();
  RunMilliseconds(200);
  EXPECT_EQ(member.end, std::nullopt);
  coordinator_error_ = absl::OkStatus();
  RunMilliseconds(200);
  EXPECT_FALSE(member.received.results().at(0).has_error());
  EXPECT_EQ(member.end, v1::NONE);
  EXPECT_EQ(Join("other", "added {} credit: 2").TakeDeliveries(), "1-1x2 ");
}

TEST_F(ShareSessionTest, RefusesMalformedRequests) {
  Append(0, 1);
  EXPECT_EQ(Join("", "").end, v1::INVALID_REQUEST);
  EXPECT_EQ(Join("m", "credit: -1").end, v1::INVALID_REQUEST);
  EXPECT_EQ(Join("m", "added { held { last_offset: 9223372036854775807 } }").TakeDeliveries(),
            "INVALID_REQUEST ");
  Member& member = Join("m", "added {} credit: 1");
  EXPECT_EQ(Acknowledge(member, 0, "GAP"), v1::INVALID_REQUEST);
  EXPECT_EQ(Acknowledge(member, -1, "ACCEPT"), v1::INVALID_REQUEST);
  EXPECT_EQ(Acknowledge(member, 1, "ACCEPT"), v1::INVALID_RECORD_STATE);
}

}  // namespace
}  // namespace conclave::broker
