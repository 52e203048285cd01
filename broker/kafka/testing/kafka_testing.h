#ifndef CONCLAVE_BROKER_KAFKA_TESTING_KAFKA_TESTING_H_
#define CONCLAVE_BROKER_KAFKA_TESTING_KAFKA_TESTING_H_

#include <gtest/gtest.h>

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/kafka/connection/kafka_server.h"
#include "broker/kafka/served_apis.h"
#include "broker/listener/advertised_addresses.h"
#include "common/data/kafka/frame.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"
#include "common/security/access/node_gate.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::kafka {

// A client's view of one connection. The test decides when the client reads.
struct TestConnection {
  StreamHandler* handler = nullptr;
  std::deque<Buffer> responses;
  bool is_reading = true;
  // False makes the responses count as unsent.
  bool takes_responses = true;
  bool is_closed = false;
  PeerProof proof = {.is_encrypted = true};
  bool is_logged_in = false;
};

// A KafkaServer of broker 1 in virtual time. A test provides the native operations.
class KafkaTest : public testing::Test {
 protected:
  explicit KafkaTest(KafkaLimits limits = {},
                     SecurityConfig::Mode mode = SecurityConfig::Mode::kOpen)
      : gate_(std::make_shared<security::NodeGate>(
            security::NodeGate::Options{mode, ClusterId(), executor_})),
        server_({.methods = methods_,
                 .addresses = addresses_,
                 .executor = executor_,
                 .self = BrokerId(1),
                 .default_partitions = 4,
                 .authenticator =
                     mode == SecurityConfig::Mode::kOpen ? nullptr : &gate_->authenticator()},
                ServedApis(), limits) {}

  // Provides the operation with which Produce asks whether a partition is served.
  void ProvideProbe() {
    Provide(fetch_methods::kListOffsets, [this](const auto& request) {
      v1::ListOffsetsResponse response;
      for (int i = 0; i < request.partitions_size(); ++i) {
        response.add_partitions()->mutable_error()->set_code(probe_result_);
      }
      return response;
    });
  }

  // Registers an operation that answers at once, and returns the requests that it receives.
  template <class Request, class Response, class Answer>
  std::shared_ptr<std::vector<Request>> Provide(const Method<Request, Response>& method,
                                                Answer answer) {
    const auto received = std::make_shared<std::vector<Request>>();
    methods_.Unary(
        method, executor_,
        [received, answer](Request request, const RequestContext&, Responder<Response> respond) {
          received->push_back(request);
          respond(answer(request));
        });
    return received;
  }

  TestConnection& Connect() {
    TestConnection& connection = connections_.emplace_back();
    server_.Accept("kafka", std::make_unique<TestStream>(connection));
    return connection;
  }

  template <class Request>
  void Send(TestConnection& connection, int16_t version, const Request& request) {
    connection.handler->OnMessage(WriteRequest({0, version, ++correlation_id_, "test"}, request));
    Settle();
  }
  // Returns the oldest response that the connection has received.
  template <class Response>
  Response Receive(TestConnection& connection, int16_t version) {
    Response response;
    if (connection.responses.empty()) {
      ADD_FAILURE() << "there is no response";
      return response;
    }
    const absl::Status read =
        ReadResponse(connection.responses.front(), version, answered_id_, response);
    EXPECT_TRUE(read.ok()) << read;
    connection.responses.pop_front();
    return response;
  }
  // Sends a request on a connection that stays the same within a test, and returns the response.
  template <class Request>
  typename Request::Response Ask(int16_t version, const Request& request) {
    if (usual_ == nullptr) usual_ = &Connect();
    Send(*usual_, version, request);
    return Receive<typename Request::Response>(*usual_, version);
  }
  void Settle() { scheduler_.RunFor(Duration::Milliseconds(5)); }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  const std::shared_ptr<security::NodeGate> gate_;
  MethodTable methods_{gate_};
  broker::AdvertisedAddresses addresses_;
  std::list<TestConnection> connections_;
  KafkaServer server_;
  v1::ErrorCode probe_result_ = v1::NONE;
  // The correlation ids of the last request and of the last response that was read.
  int32_t correlation_id_ = 0;
  int32_t answered_id_ = 0;

 private:
  class TestStream : public ServerStream {
   public:
    explicit TestStream(TestConnection& connection) : connection_(connection) {}
    ~TestStream() override { connection_.is_closed = true; }

    void Start(StreamHandler* handler) override { connection_.handler = handler; }
    void Send(Buffer frame) override { connection_.responses.push_back(std::move(frame)); }
    size_t pending_bytes() const override {
      return connection_.takes_responses ? 0 : connection_.responses.size();
    }
    void SetReading(bool reading) override { connection_.is_reading = reading; }
    void Finish(absl::Status) override { connection_.is_closed = true; }
    std::string peer() const override { return "client:1"; }
    MonotonicTime deadline() const override { return MonotonicTime::Never(); }
    std::string caller() const override { return ""; }
    PeerProof proof() const override { return connection_.proof; }
    void MarkLoggedIn() override { connection_.is_logged_in = true; }

   private:
    TestConnection& connection_;
  };

  TestConnection* usual_ = nullptr;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_TESTING_KAFKA_TESTING_H_
