#include "broker/link/connection/source_connection.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>

#include "common/base/error/error.h"
#include "common/data/kafka/messages/api_versions.h"
#include "common/data/kafka/messages/list_groups.h"
#include "common/data/kafka/messages/sasl_authenticate.h"
#include "common/data/kafka/messages/sasl_handshake.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"

namespace conclave::link {
namespace {

using testing::HasSubstr;

// The test plays the broker of the source.
class SourceConnectionTest : public testing::Test, SourceNetwork {
 protected:
  using Result = Future<absl::StatusOr<kafka::ListGroupsResponse>>;

  struct RecordingStream : Stream {
    explicit RecordingStream(std::deque<kafka::RequestHeader>& requests) : requests(requests) {}
    void Send(Buffer frame) override {
      kafka::Reader in(frame);
      EXPECT_TRUE(kafka::ReadRequestHeader(in, requests.emplace_back()).ok());
    }
    size_t pending_bytes() const override { return 0; }
    void SetReading(bool) override {}
    std::deque<kafka::RequestHeader>& requests;
  };

  std::unique_ptr<Stream> Connect(const std::string&, const v1::LinkLogin&, Executor&,
                                  StreamHandler* handler) override {
    ++streams_;
    handler_ = handler;
    requests_.clear();
    return std::make_unique<RecordingStream>(requests_);
  }
  uint64_t ReceivedBytes(const Stream&) const override { return received_bytes_; }

  Result Call(int16_t min_version = 0) {
    SourceNetwork& network = *this;
    if (!connection_) connection_.emplace(network, "kafka:9092", login_, executor_);
    return connection_->Call(kafka::ListGroupsRequest(), min_version, 4, Duration::Seconds(10));
  }
  template <class Response>
  void Answer(const Response& response) {
    const kafka::RequestHeader header = requests_.at(0);
    requests_.pop_front();
    EXPECT_EQ(header.api_key, static_cast<int16_t>(Response::kKey));
    handler_->OnMessage(kafka::WriteResponse(header.api_version, header.correlation_id, response));
  }
  void AnswerVersions() {
    Answer(kafka::ApiVersionsResponse{.api_keys = {{16, 0, 3}, {17, 0, 1}, {36, 0, 2}}});
  }
  void UsePlain() {
    login_.set_sasl_mechanism("PLAIN");
    login_.set_user("alice");
    login_.set_password("hunter2");
  }
  void AnswerLogin(const kafka::SaslAuthenticateResponse& response) {
    AnswerVersions();
    Answer(kafka::SaslHandshakeResponse());
    Answer(response);
  }
  std::string Outcome(Result& result) {
    scheduler_.RunFor(Duration::Milliseconds(1));
    return result.is_ready() ? Describe(result.Take().status()) : "pending";
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  v1::LinkLogin login_;
  int streams_ = 0;
  uint64_t received_bytes_ = 0;
  StreamHandler* handler_ = nullptr;
  std::deque<kafka::RequestHeader> requests_;
  std::optional<SourceConnection> connection_;
};

TEST_F(SourceConnectionTest, PipelinesCallsWithTheHighestCommonVersion) {
  (void)Call();
  Result too_new = Call(4), last = Call();
  AnswerVersions();
  ASSERT_EQ(requests_.size(), 2u);
  EXPECT_EQ(requests_[0].api_version, 3);
  Answer(kafka::ListGroupsResponse());
  EXPECT_THAT(Outcome(too_new), HasSubstr("UNSUPPORTED_VERSION"));
  EXPECT_EQ(Outcome(last), "pending");
  Answer(kafka::ListGroupsResponse());
  EXPECT_EQ(Outcome(last), "OK");
}

TEST_F(SourceConnectionTest, ConnectsAgainAfterEachBadResponse) {
  for (const std::string& frame : {std::string(), std::string(40, '\xff'), std::string(40, '\1')}) {
    Result result = Call();
    AnswerVersions();
    handler_->OnMessage(Buffer(frame));
    EXPECT_THAT(Outcome(result), testing::ContainsRegex("NETWORK_EXCEPTION.*kafka:9092"));
  }
  Result result = Call();
  AnswerVersions();
  ++requests_[0].correlation_id;
  Answer(kafka::ListGroupsResponse());
  EXPECT_THAT(Outcome(result), HasSubstr("correlation id"));
  EXPECT_EQ(streams_, 4);
}

TEST_F(SourceConnectionTest, ExtendsATimeoutWithinABoundWhileBytesArrive) {
  Result silent = Call();
  scheduler_.RunFor(Duration::Seconds(10));
  EXPECT_THAT(Outcome(silent), HasSubstr("within 10000 ms"));
  Result slow = Call();
  AnswerVersions();
  for (int i = 0; i < 10; ++i) {
    ++received_bytes_;
    scheduler_.RunFor(Duration::Seconds(10));
  }
  EXPECT_THAT(Outcome(slow), HasSubstr("within 100000 ms"));
}

TEST_F(SourceConnectionTest, LetsAResumedCallerDestroyIt) {
  Result first = Call(), second = Call();
  first.OnReady([this] { connection_.reset(); });
  AnswerVersions();
  handler_->OnClosed(absl::UnavailableError("closed"));
  scheduler_.RunFor(Duration::Seconds(60));
  EXPECT_THAT(Outcome(first), HasSubstr("SASL_PLAINTEXT"));
  EXPECT_EQ(Outcome(second), "pending");
}

TEST_F(SourceConnectionTest, RenewsItsSessionWithoutFailingACall) {
  UsePlain();
  Result first = Call();
  AnswerLogin({.session_lifetime_ms = 4000});
  scheduler_.RunFor(Duration::Seconds(3));
  Result second = Call();
  EXPECT_EQ(requests_.size(), 1u);
  Answer(kafka::ListGroupsResponse());
  AnswerLogin({});
  Answer(kafka::ListGroupsResponse());
  EXPECT_EQ(Outcome(first), "OK");
  EXPECT_EQ(Outcome(second), "OK");
}

TEST_F(SourceConnectionTest, DoesNotRepeatAPasswordFromARefusal) {
  UsePlain();
  Result result = Call();
  AnswerLogin({.error_code = kafka::ErrorCode::kSaslAuthenticationFailed,
               .error_message = "hunter2 is wrong"});
  EXPECT_THAT(Outcome(result), testing::AllOf(testing::StartsWith("AUTHENTICATION_FAILED"),
                                              testing::Not(HasSubstr("hunter2"))));
}

}  // namespace
}  // namespace conclave::link
