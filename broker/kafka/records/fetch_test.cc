#include "broker/kafka/records/fetch.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/base/error/error.h"
#include "common/data/kafka/messages/produce.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/produce_payloads.h"

namespace conclave::kafka {
namespace {

// Plays the native end of the fetch session.
class KafkaFetchTest : public KafkaTest, private MessageHandler<v1::FetchSessionRequest> {
 protected:
  KafkaFetchTest() {
    methods_.Stream<v1::FetchSessionRequest, fetch_methods::FetchResponse>(
        fetch_methods::kFetchSessionWithPayloads, executor_, [this](auto stream) {
          stream_ = std::move(stream);
          stream_->Start(this);
        });
  }

  static FetchRequest Poll(int32_t session, int32_t epoch) {
    FetchRequest request;
    request.session_id = session;
    request.session_epoch = epoch;
    request.min_bytes = 1;
    request.topics.emplace_back().topic = "t";
    request.topics[0].partitions.emplace_back().fetch_offset = 5;
    return request;
  }

  std::unique_ptr<TypedServerStream<v1::FetchSessionRequest, fetch_methods::FetchResponse>> stream_;
  std::vector<v1::FetchSessionRequest> received_;
  v1::FetchPartitionResult result_;
  bool answers_ = true;

 private:
  void OnMessage(v1::FetchSessionRequest request) override {
    received_.push_back(request);
    if (!answers_) return;
    fetch_methods::FetchResponse response;
    (*response.message.add_partitions() = result_).set_topic("t");
    response.payloads.emplace_back(std::string("batch"));
    stream_->Send(response);
  }
  void OnClosed(absl::Status) override { stream_.reset(); }
};

TEST_F(KafkaFetchTest, ReturnsRecordsWithoutASession) {
  result_.set_high_watermark(9);
  const FetchResponse response = Ask(4, Poll(0, -1));
  const FetchResponse::Partition& partition = response.responses.at(0).partitions.at(0);
  EXPECT_EQ(partition.records.ToString(), "batch");
  EXPECT_EQ(partition.last_stable_offset, 9);
  EXPECT_EQ(received_.at(0).fetch().partitions(0).offset(), 5);
  EXPECT_FALSE(received_.at(0).fetch().partitions(0).has_leader_epoch());
  EXPECT_EQ(received_.at(0).fetch().max_wait_ms(), 1) << "Kafka's 0 is not the default";
  EXPECT_EQ(Ask(12, Poll(0, -1)).session_id, 0);
}

TEST_F(KafkaFetchTest, ASessionAcceptsOnlyItsIdAndItsNextEpoch) {
  const int32_t id = Ask(12, Poll(0, 0)).session_id;
  ASSERT_NE(id, 0);
  EXPECT_EQ(Ask(12, Poll(id, 1)).session_id, id);
  EXPECT_TRUE(received_.back().incremental());
  EXPECT_EQ(Ask(12, Poll(id, 1)).error_code, ErrorCode::kInvalidFetchSessionEpoch);
  EXPECT_EQ(Ask(12, Poll(id + 1, 2)).error_code, ErrorCode::kFetchSessionIdNotFound);
  EXPECT_EQ(Ask(13, Poll(id, 2)).error_code, ErrorCode::kFetchSessionTopicIdError);
  EXPECT_EQ(Ask(12, Poll(id, -1)).session_id, 0);
  EXPECT_EQ(Ask(12, Poll(id, 2)).error_code, ErrorCode::kFetchSessionIdNotFound);
}

TEST_F(KafkaFetchTest, AClientStartsAgainAfterTheBrokerHasEndedItsSession) {
  const int32_t id = Ask(12, Poll(0, 0)).session_id;
  stream_->Finish(MakeError(v1::OVERLOADED, "too large"));
  Settle();
  EXPECT_EQ(Ask(12, Poll(id, 1)).error_code, ErrorCode::kFetchSessionIdNotFound);
  EXPECT_EQ(Ask(12, Poll(0, 0)).responses.size(), 1u);
}

TEST_F(KafkaFetchTest, AClosedConnectionEndsItsLongPoll) {
  answers_ = false;
  TestConnection& client = Connect();
  Send(client, 12, Poll(0, -1));
  ASSERT_NE(stream_, nullptr);
  client.handler->OnClosed(absl::CancelledError(""));
  Settle();
  EXPECT_EQ(stream_, nullptr);
}

TEST_F(KafkaFetchTest, RecordsBehindALongPollAreStoredAfterTheClientHasClosed) {
  ProvideProbe();
  const auto produced = Provide(produce_methods::kProduceWithPayloads,
                                [](const auto&) { return v1::ProduceResponse(); });
  answers_ = false;
  TestConnection& client = Connect();
  Send(client, 12, Poll(0, -1));
  Send(client, 9, ProduceRequest());
  client.handler->OnHalfClose();
  Settle();
  EXPECT_EQ(stream_, nullptr);
  EXPECT_EQ(produced->size(), 1u);
  EXPECT_TRUE(client.is_reading && client.responses.empty());
}

TEST_F(KafkaFetchTest, SendsOnlyErrorsThatConsumersKnow) {
  const auto error = [this](v1::ErrorCode native, int16_t version) {
    result_.mutable_error()->set_code(native);
    return Ask(version, Poll(0, -1)).responses.at(0).partitions.at(0).error_code;
  };
  EXPECT_EQ(error(v1::LEADER_NOT_AVAILABLE, 12), ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(error(v1::OVERLOADED, 12), ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(error(v1::STORAGE_ERROR, 5), ErrorCode::kNotLeaderOrFollower);
  EXPECT_EQ(error(v1::STORAGE_ERROR, 6), ErrorCode::kKafkaStorageError);
}

}  // namespace

}  // namespace conclave::kafka
