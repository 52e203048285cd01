#ifndef CONCLAVE_BROKER_SERVER_TESTING_FAKE_CONTROLLER_H_
#define CONCLAVE_BROKER_SERVER_TESTING_FAKE_CONTROLLER_H_

#include <gtest/gtest.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "common/base/error/error.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/controller_methods.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/memory_transport.h"
#include "common/testing/allow_all_gate.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::broker {

// Accepts the streams of one method. It keeps the latest stream and all received messages.
template <class In, class Out>
class FakeStreams : private MessageHandler<In> {
 public:
  void AddTo(MethodTable& table, const Method<In, Out>& method, Executor& executor) {
    table.Stream<In, Out>(method, executor,
                          [this](std::unique_ptr<TypedServerStream<In, Out>> stream) {
                            ++opened;
                            stream_ = std::move(stream);
                            stream_->Start(this);
                          });
  }

  void Send(const Out& message) { stream_->Send(message); }
  void Finish(const absl::Status& status) { stream_->Finish(status); }

  int opened = 0;
  std::vector<In> received;
  std::function<void()> on_message;

 private:
  void OnMessage(In message) override {
    received.push_back(std::move(message));
    if (on_message) on_message();
  }
  void OnClosed(absl::Status) override {}

  std::unique_ptr<TypedServerStream<In, Out>> stream_;
};

// The controller methods that a broker calls. A test decides how they answer.
class FakeController {
 public:
  FakeController(MemoryNetwork& network, const std::string& name, Executor& executor)
      : endpoint(name + ":7300"), transport_(network.Join(name)) {
    MethodTable table{std::make_shared<AllowAllGate>()};
    table.Unary(controller_methods::kRegisterBroker, executor,
                [this](v1::RegisterBrokerRequest request, RequestContext,
                       Responder<v1::RegisterBrokerResponse> respond) {
                  registrations.push_back(std::move(request));
                  if (!error.ok()) return respond(error);
                  v1::RegisterBrokerResponse response;
                  response.set_broker_epoch(++last_epoch);
                  respond(std::move(response));
                });
    table.Unary(controller_methods::kAllocateProducerIds, executor,
                [this](v1::AllocateProducerIdsRequest request, RequestContext,
                       Responder<v1::AllocateProducerIdsResponse> respond) {
                  allocations.push_back(std::move(request));
                  if (!error.ok()) return respond(error);
                  v1::AllocateProducerIdsResponse response;
                  response.set_first_producer_id(static_cast<int64_t>(allocations.size()) * 1000);
                  response.set_count(2);
                  respond(std::move(response));
                });
    session.AddTo(table, controller_methods::kBrokerSession, executor);
    session.on_message = [this] {
      if (answers_heartbeats) session.Send(v1::BrokerHeartbeatReply());
    };
    watch.AddTo(table, controller_methods::kWatchMetadata, executor);
    auto server = transport_->Listen(endpoint, table.ServerMethods());
    EXPECT_TRUE(server.ok()) << server.status();
    server_ = *std::move(server);
  }

  const std::string endpoint;
  // The answer to all unary calls, unless it is OK.
  absl::Status error;
  int64_t last_epoch = 0;
  std::vector<v1::RegisterBrokerRequest> registrations;
  // Each allocation returns two ids: 1000 and 1001, then 2000 and 2001, and so on.
  std::vector<v1::AllocateProducerIdsRequest> allocations;
  bool answers_heartbeats = true;
  FakeStreams<v1::BrokerHeartbeat, v1::BrokerHeartbeatReply> session;
  FakeStreams<v1::WatchMetadataRequest, v1::WatchMetadataResponse> watch;

 private:
  const std::unique_ptr<Transport> transport_;
  std::unique_ptr<Server> server_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TESTING_FAKE_CONTROLLER_H_
