#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "client/producer/producer_testing.h"

namespace conclave::client {
namespace {

class ProducerDenialsTest : public client_testing::ProducerTest {
 protected:
  ProducerDenialsTest() { world_.CreateTopic("t", 1); }

  // Sends a record, and returns its result, which must not wait for a timeout.
  v1::ErrorCode Deliver(const std::string& value, const std::string& topic = "t") {
    ProducerRecord record = Record(value);
    record.topic = topic;
    EXPECT_TRUE(SendRecord(record).ok());
    EXPECT_TRUE(
        cluster_.RunUntil([&] { return deliveries_.contains(value); }, Duration::Seconds(3)));
    cluster_.RunFor(Duration::Milliseconds(1));
    return CodeOf(value);
  }
  void EndLogins() {
    for (const auto& [id, broker] : world_.brokers) {
      broker->EndStreams(MakeError(v1::LOGIN_EXPIRED, "the password has changed"));
    }
  }

  client_testing::FakeWorld& world_ = cluster_.world();
};

TEST_F(ProducerDenialsTest, ARefusedLoginFailsRecordsUntilItIsCorrected) {
  world_.refuse_logins = true;
  Make();
  EXPECT_EQ(Deliver("a"), v1::AUTHENTICATION_FAILED);
  EXPECT_EQ(deliveries_.at("a").status.message(), "the fake password is wrong");
  world_.refuse_logins = false;
  EXPECT_EQ(Deliver("b"), v1::NONE);
  world_.refuse_logins = true;
  EndLogins();
  cluster_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(Deliver("c"), v1::AUTHENTICATION_FAILED);
  EXPECT_FALSE(deliveries_.at("c").outcome_unknown());
  world_.refuse_logins = false;
  EXPECT_EQ(Deliver("d"), v1::NONE);
  EXPECT_EQ(world_.At("t", 0).Values(), (std::vector<std::string>{"b", "d"}));
}

TEST_F(ProducerDenialsTest, ADeniedTopicDoesNotStopOthers) {
  world_.CreateTopic("other", 1);
  Make();
  for (auto* denied : {&world_.hidden_topics, &world_.denied_topics}) {
    const std::string round = denied == &world_.hidden_topics ? "hidden " : "denied ";
    denied->insert("t");
    EXPECT_EQ(Deliver(round + "a"), v1::TOPIC_AUTHORIZATION_FAILED);
    EXPECT_EQ(Deliver(round + "b", "other"), v1::NONE);
    denied->clear();
    EXPECT_EQ(Deliver(round + "c"), v1::NONE);
  }
}

TEST_F(ProducerDenialsTest, ADeniedProducerIdFailsRecords) {
  world_.denied_topics = {"t"};
  Make();
  EXPECT_EQ(Deliver("a"), v1::CLUSTER_AUTHORIZATION_FAILED);
  cluster_.RunFor(Duration::Seconds(5));
  const int inits = world_.inits;
  cluster_.RunFor(Duration::Seconds(60));
  EXPECT_EQ(world_.inits, inits);
  world_.denied_topics.clear();
  EXPECT_EQ(Deliver("b"), v1::NONE);
}

TEST_F(ProducerDenialsTest, ARevocationFailsAllWaitingRecordsInOrder) {
  Make();
  WarmUp();
  world_.hidden_topics = world_.denied_topics = {"t"};
  world_.answer_delay = Duration::Milliseconds(10);
  SendSlowly(0, 50);
  ASSERT_TRUE(Done(50, Duration::Seconds(5)));
  EXPECT_EQ(order_, Numbered(0, 50));
  for (const auto& [value, delivery] : deliveries_) {
    EXPECT_TRUE(absl::IsPermissionDenied(delivery.status)) << value << delivery.status;
  }
}

TEST_F(ProducerDenialsTest, AnExpiredLoginLosesAndRepeatsNothing) {
  Make();
  SendSlowly(0, 1);
  ASSERT_TRUE(Done(1));
  world_.hold_answers = true;
  SendSlowly(1, 10);
  EndLogins();
  world_.hold_answers = false;
  ASSERT_TRUE(Done(10));
  for (const auto& [value, delivery] : deliveries_) EXPECT_TRUE(delivery.status.ok()) << value;
  EXPECT_EQ(world_.At("t", 0).Values(), Numbered(0, 10));
}

}  // namespace

}  // namespace conclave::client
