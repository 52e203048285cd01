// Tests that a refused record fails alone, and that wrong calls end with an error.
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "client/producer/producer.h"
#include "client/producer/producer_testing.h"
#include "common/base/error/error.h"

namespace conclave::client_testing {
namespace {

class ProducerRefusalsTest : public ProducerTest {
 protected:
  ProducerRefusalsTest() { cluster_.world().CreateTopic("t", 1); }
  FakePartition& log() { return cluster_.world().At("t", 0); }

  // Sends 2000 records, of which `spoil` changes every tenth, and checks all outcomes.
  void ExpectOnlySpoiledRecordsFail(v1::ErrorCode code,
                                    const std::function<void(client::ProducerRecord&)>& spoil) {
    std::vector<std::string> good;
    for (int i = 0; i < 2000; ++i) {
      client::ProducerRecord record = Record("r" + std::to_string(i));
      record.key = "k";
      record.timestamp_ms = 5000;
      if (i % 10 == 0) {
        spoil(record);
      } else {
        good.push_back(*record.value);
      }
      ASSERT_TRUE(SendRecord(record).ok());
    }
    ASSERT_TRUE(Done(2000));
    EXPECT_EQ(log().Values(), good);
    EXPECT_EQ(order_, Numbered(0, 2000));
    ExpectAcknowledgedStored();
    for (int i = 0; i < 2000; ++i) {
      ASSERT_EQ(CodeOf("r" + std::to_string(i)), i % 10 == 0 ? code : v1::NONE) << i;
    }
    EXPECT_EQ(producer_->buffered_bytes(), 0u);
  }
};

TEST_F(ProducerRefusalsTest, RecordsWithoutAKeyFailAloneAndCostFewRequests) {
  log().limits.requires_keys = true;
  options_.batch_bytes = 4000;
  Make();
  ExpectOnlySpoiledRecordsFail(v1::INVALID_RECORD,
                               [](client::ProducerRecord& r) { r.key.reset(); });
  EXPECT_LT(cluster_.world().produce_requests, 30);
}

TEST_F(ProducerRefusalsTest, RecordsFailAloneEvenIfTheirFirstRefusalsAreLost) {
  log().limits.requires_keys = true;
  cluster_.world().drop_answers = 3;
  options_.batch_bytes = 4000;
  Make();
  ExpectOnlySpoiledRecordsFail(v1::INVALID_RECORD,
                               [](client::ProducerRecord& r) { r.key.reset(); });
}

TEST_F(ProducerRefusalsTest, ABatchThatWasStoredBeforeItsRefusalIsNotStoredAgain) {
  cluster_.world().drop_answers = 1;
  Make();
  client::ProducerRecord keyed = Record("keyed");
  keyed.key = "k";
  ASSERT_TRUE(SendRecord(keyed).ok());
  ASSERT_TRUE(Send("keyless").ok());
  ASSERT_TRUE(cluster_.RunUntil([&] { return log().end() == Offset(2); }));
  log().limits.requires_keys = true;
  ASSERT_TRUE(Done(2));
  EXPECT_EQ(log().end(), Offset(2));
  EXPECT_TRUE(deliveries_.at("keyed").outcome_unknown());
  EXPECT_TRUE(deliveries_.at("keyless").outcome_unknown());
}

TEST_F(ProducerRefusalsTest, WrongTimestampsFailAloneWithoutIdempotence) {
  log().limits.now = WallTime::FromUnixMillis(5000);
  log().limits.timestamp_after_max = log().limits.timestamp_before_max = Duration::Seconds(1);
  options_.idempotent = false;
  options_.compression = Compression::kLz4;
  Make();
  int spoiled = 0;
  ExpectOnlySpoiledRecordsFail(v1::INVALID_TIMESTAMP, [&](client::ProducerRecord& r) {
    r.timestamp_ms = ++spoiled % 2 == 0 ? 3999 : 6001;
  });
  EXPECT_EQ(cluster_.world().produce_requests, 2);
}

TEST_F(ProducerRefusalsTest, TooLargeRecordsFailAloneInBatchesThatMustBeSplit) {
  log().limits.max_batch_bytes = 2000;
  Make();
  ExpectOnlySpoiledRecordsFail(v1::MESSAGE_TOO_LARGE,
                               [](client::ProducerRecord& r) { r.key = std::string(2000, 'k'); });
  EXPECT_LT(cluster_.world().produce_requests, 150);
}

TEST_F(ProducerRefusalsTest, TooLargeRecordsInBatchesOfTheirOwnRarelyReachTheBroker) {
  log().limits.max_batch_bytes = options_.batch_bytes = 2000;
  Make();
  ExpectOnlySpoiledRecordsFail(v1::MESSAGE_TOO_LARGE,
                               [](client::ProducerRecord& r) { r.key = std::string(2000, 'k'); });
  EXPECT_LT(cluster_.world().produce_requests, 250);
}

TEST_F(ProducerRefusalsTest, BatchesGrowAgainAfterTheLimitWasRaised) {
  const auto batches_for_100_records = [this] {
    const size_t before = log().batches().size();
    const size_t first = deliveries_.size();
    for (size_t i = first; i < first + 100; ++i) {
      EXPECT_TRUE(Send(std::to_string(i) + std::string(100, 'v')).ok());
    }
    EXPECT_TRUE(Done(first + 100));
    cluster_.RunFor(Duration::Seconds(11));
    return log().batches().size() - before;
  };
  log().limits.max_batch_bytes = 1024;
  Make();
  EXPECT_GT(batches_for_100_records(), 10u);
  log().limits.max_batch_bytes = 1 << 20;
  for (int round = 0; round < 6; ++round) batches_for_100_records();
  EXPECT_EQ(batches_for_100_records(), 1u);
}

TEST_F(ProducerRefusalsTest, WrongOptionsAreAnErrorOfSend) {
  options_.max_in_flight = 6;
  Make();
  EXPECT_EQ(ErrorCodeOf(Send("v")), v1::INVALID_CONFIG);
  client::Producer without_brokers({}, cluster_.transport(), cluster_.executor(), Random(1));
  EXPECT_EQ(ErrorCodeOf(without_brokers.Send(Record("v"), nullptr)), v1::INVALID_CONFIG);
}

TEST_F(ProducerRefusalsTest, EveryCloseEnds) {
  Make();
  ASSERT_TRUE(Send("v").ok());
  int closed = 0;
  for (int i = 0; i < 2; ++i) producer_->Close(Duration::Seconds(5), [&] { ++closed; });
  ASSERT_TRUE(cluster_.RunUntil([&] { return closed == 2; }));
  producer_->Close(Duration::Seconds(5), [&] { ++closed; });
  EXPECT_EQ(closed, 3);
  EXPECT_EQ(CodeOf("v"), v1::NONE);
}

TEST_F(ProducerRefusalsTest, FindsTheNewLeaderAlthoughItsOnlyBootstrapBrokerIsOutdated) {
  v1::GetMetadataRequest request;
  request.add_topics("t");
  cluster_.world().stale_metadata[1] = cluster_.world().Metadata(request);
  cluster_.world().hints = false;
  cluster_.world().MoveLeader("t", 0, 2);
  options_.bootstrap = {cluster_.bootstrap().front()};
  producer_ = std::make_unique<client::Producer>(options_, cluster_.transport(),
                                                 cluster_.executor(), Random(5));
  ASSERT_TRUE(Send("v").ok());
  ASSERT_TRUE(Done(1, Duration::Seconds(1)));
  EXPECT_EQ(CodeOf("v"), v1::NONE);
}

}  // namespace
}  // namespace conclave::client_testing
