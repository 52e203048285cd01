#include "broker/kafka/connection/kafka_server.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/base/error/error.h"
#include "common/data/kafka/messages/api_versions.h"
#include "common/data/kafka/messages/delete_topics.h"
#include "common/data/kafka/messages/init_producer_id.h"
#include "common/data/kafka/messages/produce.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/produce_payloads.h"
#include "common/network/rpc/request_queue.h"

namespace conclave::kafka {
namespace {

class KafkaServerTest : public KafkaTest {
 protected:
  KafkaServerTest()
      : KafkaTest(
            {.max_connections = 3, .buffer_bytes = 1 << 20, .max_idle = Duration::Seconds(4)}) {
    methods_.Unary(produce_methods::kProduceWithPayloads, executor_,
                   [this](auto, RequestContext context, Responder<v1::ProduceResponse> respond) {
                     if (keeps_contexts_) contexts_.push_back(std::move(context));
                     waiting_.push_back(std::move(respond));
                   });
    ProvideProbe();
  }

  // Returns a connection that has produced before, so that its requests are pipelined.
  TestConnection& ConnectProducer() {
    TestConnection& client = Connect();
    Send(client, 9, Records());
    Finish(waiting_.size() - 1);
    waiting_.pop_back();
    client.responses.clear();
    correlation_id_ = 0;
    return client;
  }
  static ProduceRequest Records(size_t bytes = 100, int16_t acks = -1) {
    ProduceRequest request;
    request.acks = acks;
    request.topic_data.emplace_back().partition_data.push_back(
        {0, Buffer(std::string(bytes, 'x'))});
    return request;
  }
  void Finish(size_t index, v1::ErrorCode code = v1::NONE) {
    v1::ProduceResponse response;
    response.add_partitions()->set_base_offset(static_cast<int64_t>(index));
    if (code != v1::NONE) response.mutable_partitions(0)->mutable_error()->set_code(code);
    waiting_.at(index)(response);
    Settle();
  }
  std::string Metrics() {
    MetricSamples samples;
    server_.AddMetrics(samples);
    return samples.ToText();
  }

  std::vector<Responder<v1::ProduceResponse>> waiting_;
  bool keeps_contexts_ = false;
  std::vector<RequestContext> contexts_;
};

TEST_F(KafkaServerTest, ProduceRequestsWaitSideBySideAndAreAnsweredInOrder) {
  TestConnection& client = ConnectProducer();
  Send(client, 9, Records());
  Send(client, 9, Records());
  Send(client, 2, ApiVersionsRequest());
  ASSERT_EQ(waiting_.size(), 2u);
  EXPECT_FALSE(client.is_reading);
  Finish(1);
  EXPECT_TRUE(client.responses.empty());
  Finish(0);
  for (const int id : {1, 2}) {
    Receive<ProduceResponse>(client, 9);
    EXPECT_EQ(answered_id_, id);
  }
  EXPECT_EQ(Receive<ApiVersionsResponse>(client, 2).api_keys.front().min_version, 0);
  EXPECT_TRUE(client.is_reading);
}

TEST_F(KafkaServerTest, AnswersANewerApiVersionsInTheLayoutOfVersion0) {
  TestConnection& client = Connect();
  Send(client, 99, ApiVersionsRequest());
  const auto response = Receive<ApiVersionsResponse>(client, 0);
  EXPECT_EQ(response.error_code, ErrorCode::kUnsupportedVersion);
  ASSERT_EQ(response.api_keys.size(), 1u);
  EXPECT_EQ(response.api_keys[0].api_key, 18);
}

TEST_F(KafkaServerTest, ClosesTheConnectionAfterAnUnknownOrMalformedRequest) {
  using namespace std::string_literals;
  const Buffer whole = WriteRequest({0, 9, 1, "test"}, Records());
  for (const Buffer& frame : {Buffer("\0\x7f\0\0\0\0\0\1\0\0"s), Buffer(), whole.Sub(0, 30),
                              WriteRequest({0, 2, 1, "test"}, Records())}) {
    TestConnection& client = Connect();
    client.handler->OnMessage(frame);
    EXPECT_TRUE(client.is_closed && client.responses.empty());
  }
  EXPECT_THAT(Metrics(), testing::HasSubstr("{reason=\"invalid_request\"} 4"));
}

TEST_F(KafkaServerTest, Acks0HasNoResponseAndAnErrorClosesTheConnection) {
  TestConnection& client = ConnectProducer();
  Send(client, 9, Records(100, 0));
  Send(client, 9, Records(100, 0));
  Finish(0);
  EXPECT_FALSE(client.is_closed);
  Finish(1, v1::NOT_LEADER_OR_FOLLOWER);
  EXPECT_TRUE(client.is_closed && client.responses.empty());
}

TEST_F(KafkaServerTest, LimitsTheRequestsInProgress) {
  TestConnection& client = ConnectProducer();
  while (client.is_reading) Send(client, 9, Records());
  EXPECT_EQ(waiting_.size(), KafkaConnection::kMaxRequests);
  Finish(0);
  EXPECT_EQ(waiting_.size(), KafkaConnection::kMaxRequests + 1);
}

TEST_F(KafkaServerTest, StartsNoRequestWhileTheClientDoesNotRead) {
  TestConnection& client = Connect();
  client.takes_responses = false;
  Send(client, 2, ApiVersionsRequest());
  Send(client, 2, ApiVersionsRequest());
  EXPECT_EQ(client.responses.size(), 1u);
  EXPECT_FALSE(client.is_reading);
  client.responses.clear();
  client.handler->OnDrained();
  EXPECT_EQ(client.responses.size(), 1u);
}

TEST_F(KafkaServerTest, ReadsNothingWhileTooManyBytesWaitForTheirOperations) {
  TestConnection& producer = ConnectProducer();
  TestConnection& other = Connect();
  Send(producer, 9, Records(600'000));
  EXPECT_TRUE(other.is_reading) << "a request that waits for its commit needs no memory";
  keeps_contexts_ = true;
  Send(producer, 9, Records(600'000));
  EXPECT_FALSE(producer.is_reading || other.is_reading);
  contexts_.clear();
  Settle();
  EXPECT_TRUE(producer.is_reading && other.is_reading);
}

TEST_F(KafkaServerTest, RequestsThatWaitBehindSlowCallsOfTheirUserStopNoOtherConnection) {
  std::vector<Responder<v1::DeleteTopicsResponse>> slow;
  methods_.Unary(admin_methods::kDeleteTopics, executor_,
                 [&](auto, RequestContext, Responder<v1::DeleteTopicsResponse> respond) {
                   slow.push_back(std::move(respond));
                 });
  const TestConnection& other = Connect();
  DeleteTopicsRequest request;
  request.topic_names = {std::string(30'000, 't')};
  // Together, these requests are larger than kafka.buffer.bytes.
  for (int i = 0; i < 40; ++i) {
    TestConnection& client = Connect();
    Send(client, 4, request);
    client.handler->OnClosed(absl::CancelledError(""));
  }
  EXPECT_EQ(std::ssize(slow), RequestQueue::kMaxRunning);
  EXPECT_TRUE(other.is_reading);
  // The waiting requests time out, so none starts after the end of the test.
  scheduler_.RunFor(RequestQueue::kLongestWait);
}

TEST_F(KafkaServerTest, ClosesTheConnectionThatKeepsTheMostMemoryBehindAnUnreadResponse) {
  TestConnection& large = Connect();
  TestConnection& small = Connect();
  for (TestConnection* client : {&large, &small}) {
    client->takes_responses = false;
    Send(*client, 2, ApiVersionsRequest());
    Send(*client, 9, Records(client == &large ? 400'000 : 200'000));
  }
  EXPECT_TRUE(large.is_closed);
  EXPECT_FALSE(small.is_closed);
}

TEST_F(KafkaServerTest, LimitsConnectionsAndClosesIdleOnes) {
  TestConnection& busy = Connect();
  TestConnection& idle = Connect();
  EXPECT_FALSE(Connect().is_closed);
  EXPECT_TRUE(Connect().is_closed);
  Send(busy, 9, Records());
  scheduler_.RunFor(Duration::Seconds(6));
  EXPECT_TRUE(idle.is_closed);
  EXPECT_FALSE(busy.is_closed);
  EXPECT_THAT(Metrics(), testing::HasSubstr("conclave_kafka_connections{listener=\"kafka\"} 1"));
}

TEST_F(KafkaServerTest, AResponseForAClosedConnectionIsDropped) {
  TestConnection& client = Connect();
  Send(client, 9, Records());
  client.handler->OnClosed(absl::CancelledError(""));
  Finish(0);
  EXPECT_TRUE(client.is_closed && client.responses.empty());
}

TEST_F(KafkaServerTest, ClosesTheConnectionAfterASmallRequestThatWouldNeedMuchMemory) {
  ProduceRequest request = Records();
  request.topic_data[0].name = std::string(30'000, 't');
  request.topic_data[0].partition_data.resize(2'000);
  TestConnection& client = Connect();
  Send(client, 9, request);
  EXPECT_TRUE(client.is_closed && waiting_.empty());
}

class KafkaQuotaTest : public KafkaServerTest {
 protected:
  KafkaQuotaTest() {
    v1::Quota quota;
    quota.mutable_entity()->set_client_id("test");
    quota.set_produce_bytes_per_second(1000);
    SecurityMetadata security;
    security.quotas.Edit().Put(quota);
    gate_->policy().Publish(security);
  }

  // Returns a new connection whose first request has used the quota of that many seconds.
  TestConnection& Spend(size_t seconds) {
    TestConnection& client = Connect();
    Send(client, 9, Records(seconds * 1000));
    Finish(0);
    waiting_.clear();
    return client;
  }
  size_t StartedAfter(int seconds) {
    scheduler_.RunFor(Duration::Seconds(seconds));
    return waiting_.size();
  }
};

TEST_F(KafkaQuotaTest, AnswersFirstAndThenPausesTheConnection) {
  Spend(20);
  TestConnection& other = Spend(1);
  EXPECT_NEAR(Receive<ProduceResponse>(other, 9).throttle_time_ms, 21'000, 500);
  Send(other, 9, Records());
  EXPECT_EQ(StartedAfter(20), 0u);
  EXPECT_EQ(StartedAfter(2), 1u);
}

TEST_F(KafkaQuotaTest, DropsTheRequestOfAClosedConnectionUnlessItHasAcks0) {
  for (const int16_t acks : {1, 0}) {
    TestConnection& client = Spend(5);
    Send(client, 9, Records(100, acks));
    client.handler->OnHalfClose();
    EXPECT_EQ(StartedAfter(10), acks == 0 ? 1u : 0u);
  }
}

TEST_F(KafkaQuotaTest, DropsARequestThatHasTimedOut) {
  TestConnection& client = Spend(80);
  Send(client, 9, Records());
  EXPECT_EQ(StartedAfter(32), 0u);
  EXPECT_TRUE(client.is_closed);
}

TEST_F(KafkaQuotaTest, ANewConnectionWaitsWhileTheDebtExceedsTwoMinutes) {
  Spend(130);
  Send(Connect(), 9, Records());
  EXPECT_EQ(StartedAfter(9), 0u);
  EXPECT_EQ(StartedAfter(2), 1u);
}

TEST_F(KafkaQuotaTest, ARequestOverTheQuotaIsAnsweredAndTheNextOneWaits) {
  v1::Quota quota;
  quota.mutable_entity()->set_client_id("test");
  quota.set_requests_per_second(1);
  SecurityMetadata security;
  security.quotas.Edit().Put(quota);
  gate_->policy().Publish(security);
  Spend(1);
  TestConnection& client = Spend(1);
  EXPECT_NEAR(Receive<ProduceResponse>(client, 9).throttle_time_ms, 1000, 200);
  Send(client, 9, Records());
  EXPECT_EQ(StartedAfter(0), 0u);
  EXPECT_EQ(StartedAfter(1), 1u);
}

TEST(KafkaServerLengthTest, NamesOtherProtocols) {
  const auto explained = [](const char* bytes) {
    return std::string(KafkaServer::ExplainLength(1 << 30, bytes).message());
  };
  EXPECT_THAT(explained("\x16\x03\x01\x02"), testing::HasSubstr("uses TLS"));
  EXPECT_THAT(explained("GET /"), testing::HasSubstr("uses HTTP"));
  EXPECT_THAT(explained("PRI *"), testing::HasSubstr("uses gRPC"));
  EXPECT_THAT(explained("\x40xyz"), testing::HasSubstr("kafka.request.max.bytes"));
}

}  // namespace

}  // namespace conclave::kafka
