// Tests how a producer recovers when it loses brokers, leaders and answers.
#include <string>
#include <vector>

#include "client/producer/producer_testing.h"

namespace conclave::client {
namespace {

using client_testing::FakeCluster;
using client_testing::ProducerTest;

TEST_F(ProducerTest, R31_LostAnswersCauseNoDuplicatesAndKeepTheOrder) {
  cluster_.world().CreateTopic("t", 1);
  Make();
  WarmUp();
  cluster_.world().hold_answers = true;
  SendSlowly(0, 5);
  ASSERT_TRUE(cluster_.RunUntil([&] { return cluster_.world().arrived.size() == 6; }));
  EXPECT_EQ(cluster_.world().greatest_in_flight, 5);
  EXPECT_TRUE(deliveries_.empty());
  // All five batches are stored, but no answer arrives.
  cluster_.Break(1);
  cluster_.world().hold_answers = false;
  SendSlowly(5, 10);
  ASSERT_TRUE(Done(10));
  std::vector<std::string> all = Numbered(0, 10);
  all.insert(all.begin(), "warm");
  EXPECT_EQ(cluster_.world().At("t", 0).Values(), all);
  for (int i = 0; i < 10; ++i) {
    const Delivery& delivery = deliveries_.at("r" + std::to_string(i));
    EXPECT_EQ(delivery.offset, Offset(i + 1));
    EXPECT_EQ(delivery.duplicate, i < 5) << i;
  }
  EXPECT_EQ(order_, Numbered(0, 10));
  EXPECT_EQ(cluster_.world().inits, 1);
}

TEST_F(ProducerTest, SendsTheBatchesOfAHangingBrokerToTheNewLeader) {
  cluster_.world().CreateTopic("t", 1);
  Make();
  WarmUp();
  cluster_.world().hold_answers = true;
  ASSERT_TRUE(Send("r0").ok());
  ASSERT_TRUE(cluster_.RunUntil([&] { return cluster_.world().arrived.size() == 2; }));
  // The producer waits while no other broker leads the partition.
  cluster_.RunFor(Duration::Seconds(10));
  EXPECT_EQ(cluster_.world().arrived.size(), 2u);
  cluster_.world().hold_answers = false;
  cluster_.world().MoveLeader("t", 0, 3);
  ASSERT_TRUE(Done(1, Duration::Seconds(3)));
  EXPECT_TRUE(deliveries_.at("r0").status.ok());
  EXPECT_TRUE(deliveries_.at("r0").duplicate);
  EXPECT_EQ(cluster_.world().At("t", 0).Values(), (std::vector<std::string>{"warm", "r0"}));
  cluster_.RunFor(Duration::Seconds(2));
  // Nothing is pending, so the producer no longer checks for silent brokers.
  const int asked = cluster_.world().metadata_requests;
  cluster_.RunFor(Duration::Seconds(20));
  EXPECT_EQ(cluster_.world().metadata_requests, asked);
}

TEST_F(ProducerTest, FollowsAHintToTheNewLeaderAtOnce) {
  cluster_.world().CreateTopic("t", 1);
  Make();
  SendSlowly(0, 1);
  ASSERT_TRUE(Done(1));
  cluster_.RunFor(Duration::Seconds(1));
  const int asked = cluster_.world().metadata_requests;
  cluster_.world().MoveLeader("t", 0, 3);
  const MonotonicTime before = cluster_.clock().Now();
  ASSERT_TRUE(Send("r1").ok());
  ASSERT_TRUE(Done(2));
  EXPECT_LT(cluster_.clock().Now() - before, Duration::Milliseconds(20));
  EXPECT_EQ(cluster_.world().metadata_requests, asked);
  EXPECT_EQ(cluster_.world().At("t", 0).Values(), Numbered(0, 2));
}

TEST_F(ProducerTest, FindsTheNewLeaderWithoutAHint) {
  cluster_.world().CreateTopic("t", 1);
  cluster_.world().hints = false;
  Make();
  SendSlowly(0, 1);
  ASSERT_TRUE(Done(1));
  cluster_.world().MoveLeader("t", 0, 3);
  SendSlowly(1, 10);
  ASSERT_TRUE(Done(10));
  EXPECT_EQ(cluster_.world().At("t", 0).Values(), Numbered(0, 10));
}

TEST_F(ProducerTest, KeepsTheOrderWhileTheLeaderMovesRepeatedly) {
  cluster_.world().CreateTopic("t", 1);
  Make();
  for (int i = 0; i < 50; ++i) {
    SendSlowly(i * 4, i * 4 + 4);
    if (i % 5 == 4) {
      cluster_.world().TakeLeader("t", 0);
      cluster_.RunFor(Duration::Milliseconds(300));
    }
    cluster_.world().MoveLeader("t", 0, 1 + i % 3);
  }
  ASSERT_TRUE(Done(200));
  EXPECT_EQ(cluster_.world().At("t", 0).Values(), Numbered(0, 200));
  EXPECT_EQ(order_, Numbered(0, 200));
}

TEST_F(ProducerTest, ContinuesAfterABrokerRestart) {
  cluster_.world().CreateTopic("t", 1);
  Make();
  SendSlowly(0, 5);
  cluster_.Stop(1);
  SendSlowly(5, 10);
  cluster_.RunFor(Duration::Seconds(2));
  cluster_.Start(1);
  ASSERT_TRUE(Done(10));
  EXPECT_EQ(cluster_.world().At("t", 0).Values(), Numbered(0, 10));
}

TEST_F(ProducerTest, RetriesAtANewLeaderWithoutAPause) {
  cluster_.world().CreateTopic("t", 1);
  Make();
  WarmUp();
  cluster_.Stop(1);
  SendSlowly(0, 5);
  // Waits until the pause between two retries has grown to a second.
  cluster_.RunFor(Duration::Seconds(10));
  cluster_.world().MoveLeader("t", 0, 3);
  const MonotonicTime moved = cluster_.clock().Now();
  ASSERT_TRUE(Done(5));
  // The time until the metadata shows the new leader.
  EXPECT_LT(cluster_.clock().Now() - moved, Duration::Milliseconds(300));
  EXPECT_EQ(order_, Numbered(0, 5));
}

TEST_F(ProducerTest, FailsRecordsAfterTheDeliveryTimeout) {
  cluster_.world().CreateTopic("t", 1);
  options_.delivery_timeout = Duration::Seconds(10);
  Make();
  SendSlowly(0, 1);
  ASSERT_TRUE(Done(1));
  cluster_.world().TakeLeader("t", 0);
  cluster_.Break(1);
  const MonotonicTime sent = cluster_.clock().Now();
  ASSERT_TRUE(Send("r1").ok());
  ASSERT_TRUE(Done(2));
  EXPECT_GE(cluster_.clock().Now() - sent, Duration::Seconds(10));
  EXPECT_LT(cluster_.clock().Now() - sent, Duration::Seconds(11));
  EXPECT_FALSE(deliveries_.at("r1").outcome_unknown()) << deliveries_.at("r1").status;
  // Later records are sent, in the same epoch.
  cluster_.world().MoveLeader("t", 0, 2);
  ASSERT_TRUE(Send("r2").ok());
  ASSERT_TRUE(Done(3));
  EXPECT_EQ(cluster_.world().At("t", 0).Values(), (std::vector<std::string>{"r0", "r2"}));
}

TEST_F(ProducerTest, CloseReturnsTheLastFailureForOpenRecords) {
  cluster_.world().CreateTopic("t", 1);
  options_.delivery_timeout_name = "--patience";
  Make();
  SendSlowly(0, 1);
  ASSERT_TRUE(Done(1));
  cluster_.Stop(1);
  ASSERT_TRUE(Send("r1").ok());
  bool closed = false;
  producer_->Close(Duration::Seconds(5), [&] { closed = true; });
  ASSERT_TRUE(cluster_.RunUntil([&] { return closed; }));
  const std::string message(deliveries_.at("r1").status.message());
  EXPECT_NE(message.find("closed before"), std::string::npos) << message;
  EXPECT_NE(message.find("last failure: NETWORK_EXCEPTION"), std::string::npos) << message;
}

TEST_F(ProducerTest, ErrorsUseTheProgramsNameOfTheTimeout) {
  cluster_.world().CreateTopic("t", 1);
  options_.delivery_timeout = Duration::Seconds(3);
  options_.delivery_timeout_name = "--patience";
  Make();
  cluster_.world().TakeLeader("t", 0);
  ASSERT_TRUE(Send("r0").ok());
  ASSERT_TRUE(Done(1));
  const std::string message(deliveries_.at("r0").status.message());
  EXPECT_NE(message.find("3000 ms (--patience)"), std::string::npos) << message;
}

TEST_F(ProducerTest, FollowsANewLeaderSoonAlthoughTheOldOneNeverAnswers) {
  cluster_.world().CreateTopic("t", 1);
  Make();
  SendSlowly(0, 1);
  ASSERT_TRUE(Done(1));
  cluster_.wire().CutBothWays(FakeCluster::NameOf(1), FakeCluster::kClient);
  ASSERT_TRUE(Send("r1").ok());
  cluster_.RunFor(Duration::Milliseconds(1750));
  cluster_.world().MoveLeader("t", 0, 2);
  EXPECT_TRUE(
      cluster_.RunUntil([&] { return deliveries_.contains("r1"); }, Duration::Milliseconds(400)));
  EXPECT_EQ(cluster_.world().At("t", 0).Values(), Numbered(0, 2));
}

TEST_F(ProducerTest, LostAnswersUntilTheTimeoutCauseAnUnknownOutcomeAndANewEpoch) {
  cluster_.world().CreateTopic("t", 1);
  options_.delivery_timeout = Duration::Seconds(5);
  Make();
  SendSlowly(0, 1);
  ASSERT_TRUE(Done(1));
  // The requests arrive, but the answers do not. Then the broker stops and another one becomes
  // leader.
  cluster_.wire().Cut(FakeCluster::NameOf(1), FakeCluster::kClient);
  SendSlowly(1, 4);
  ASSERT_TRUE(Done(4));
  for (const char* value : {"r1", "r2", "r3"}) {
    EXPECT_EQ(CodeOf(value), v1::REQUEST_TIMED_OUT) << value;
    EXPECT_TRUE(deliveries_.at(value).outcome_unknown());
  }
  EXPECT_EQ(cluster_.world().At("t", 0).Values(), Numbered(0, 4));
  cluster_.wire().HealAll();
  cluster_.Break(1);
  cluster_.world().MoveLeader("t", 0, 2);
  SendSlowly(4, 8);
  ASSERT_TRUE(Done(8));
  EXPECT_EQ(cluster_.world().At("t", 0).Values(), Numbered(0, 8));
  EXPECT_EQ(cluster_.world().inits, 2);
  EXPECT_EQ(cluster_.world().arrived.back().producer_epoch, ProducerEpoch(1));
  EXPECT_EQ(cluster_.world().arrived.back().producer_id, ProducerId(100));
}

TEST_F(ProducerTest, ARefusedBatchDoesNotFailOthers) {
  cluster_.world().CreateTopic("t", 2);
  int seen = 0;
  cluster_.world().before_append = [&](const TopicPartition& partition, const BatchHeader&) {
    v1::Error error;
    if (partition.partition == PartitionIndex(0) && ++seen == 3) {
      error.set_code(v1::INVALID_TIMESTAMP);
      error.set_message("as the test says");
    }
    return error;
  };
  Make();
  WarmUp();
  SendSlowly(0, 5);
  SendSlowly(5, 8, 1);
  ASSERT_TRUE(Done(8));
  EXPECT_EQ(CodeOf("r1"), v1::INVALID_TIMESTAMP);
  EXPECT_EQ(cluster_.world().At("t", 0).Values(),
            (std::vector<std::string>{"warm", "r0", "r2", "r3", "r4"}));
  EXPECT_EQ(cluster_.world().At("t", 1).Values(), Numbered(5, 8));
  ExpectAcknowledgedStored();
}

TEST_F(ProducerTest, ContinuesInANewEpochIfTheBrokerForgotTheProducer) {
  cluster_.world().CreateTopic("t", 2);
  Make();
  SendSlowly(0, 2);
  SendSlowly(2, 4, 1);
  ASSERT_TRUE(Done(4));
  cluster_.world().At("t", 0).ForgetProducers();
  SendSlowly(4, 8);
  SendSlowly(8, 10, 1);
  ASSERT_TRUE(Done(10));
  for (const auto& [value, delivery] : deliveries_) EXPECT_TRUE(delivery.status.ok()) << value;
  EXPECT_EQ(cluster_.world().At("t", 0).Values(),
            (std::vector<std::string>{"r0", "r1", "r4", "r5", "r6", "r7"}));
  EXPECT_EQ(cluster_.world().inits, 2);
  ExpectAcknowledgedStored();
}

TEST_F(ProducerTest, RetriesAnAppendedBatchWithoutStoringItTwice) {
  cluster_.world().CreateTopic("t", 1);
  int failures = 3;
  cluster_.world().after_append = [&](const TopicPartition&, const BatchHeader&) {
    v1::Error error;
    if (failures-- > 0) error.set_code(v1::NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    return error;
  };
  Make();
  SendSlowly(0, 5);
  ASSERT_TRUE(Done(5));
  EXPECT_EQ(cluster_.world().At("t", 0).Values(), Numbered(0, 5));
  ExpectAcknowledgedStored();
}

TEST_F(ProducerTest, StopsLookingForALeaderWhenNoRecordsWait) {
  cluster_.world().CreateTopic("t", 1);
  options_.delivery_timeout = Duration::Seconds(10);
  Make();
  WarmUp();
  cluster_.world().TakeLeader("t", 0);
  ASSERT_TRUE(Send("r0").ok());
  ASSERT_TRUE(Done(1));
  EXPECT_EQ(CodeOf("r0"), v1::NOT_LEADER_OR_FOLLOWER);
  cluster_.RunFor(Duration::Seconds(2));
  const int asked = cluster_.world().metadata_requests;
  cluster_.RunFor(Duration::Seconds(60));
  EXPECT_EQ(cluster_.world().metadata_requests, asked);
  cluster_.world().MoveLeader("t", 0, 2);
  ASSERT_TRUE(Send("r1").ok());
  ASSERT_TRUE(Done(2));
  EXPECT_TRUE(deliveries_.at("r1").status.ok());
}

}  // namespace
}  // namespace conclave::client
