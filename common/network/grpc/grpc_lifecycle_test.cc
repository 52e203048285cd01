// Creates and destroys gRPC transports and servers. It must be safe to destroy them at any moment.
// This includes the last one of a process, after which the gRPC library ends its own threads.
#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/clock/system_clock.h"
#include "common/base/executor/thread_executor.h"
#include "common/network/grpc/grpc_transport.h"

namespace conclave {
namespace {

// Each round tests a race. When gRPC's threads could destroy the last channel, one run in five
// failed within this number of rounds.
constexpr int kRounds = 150;
constexpr const char* kStream = "/conclave.v1.ProduceService/ProduceStream";

class Closed : public StreamHandler {
 public:
  void OnMessage(Buffer) override {}
  void OnClosed(absl::Status status) override { closed.set_value(std::move(status)); }
  std::promise<absl::Status> closed;
};

// Ends the stream after the first message and reads nothing more.
class Refusing : public StreamHandler {
 public:
  explicit Refusing(std::unique_ptr<ServerStream> stream) : stream_(std::move(stream)) {
    stream_->Start(this);
  }
  void OnMessage(Buffer) override { stream_->Finish(absl::InvalidArgumentError("no")); }
  void OnClosed(absl::Status) override { delete this; }

 private:
  const std::unique_ptr<ServerStream> stream_;
};

class GrpcLifecycleTest : public ::testing::Test {
 protected:
  ~GrpcLifecycleTest() override {
    executor_.Stop();
    server_executor_.Stop();
  }

  // The server has one method, which ends each stream at once.
  std::unique_ptr<Server> Listen(Transport& transport) {
    std::vector<ServerMethod> methods;
    methods.push_back({kStream, &server_executor_, [](std::unique_ptr<ServerStream> stream) {
                         stream->Finish(absl::OkStatus());
                       }});
    auto server = transport.Listen("127.0.0.1:0", std::move(methods));
    EXPECT_TRUE(server.ok()) << server.status();
    return server.ok() ? *std::move(server) : nullptr;
  }

  // The server refuses each stream after its first message.
  std::unique_ptr<Server> ListenAndRefuse(Transport& transport) {
    std::vector<ServerMethod> methods;
    methods.push_back({kStream, &server_executor_, [](std::unique_ptr<ServerStream> stream) {
                         new Refusing(std::move(stream));
                       }});
    auto server = transport.Listen("127.0.0.1:0", std::move(methods));
    EXPECT_TRUE(server.ok()) << server.status();
    return server.ok() ? *std::move(server) : nullptr;
  }

  absl::StatusCode CallUnknown(Transport& transport, const std::string& endpoint) {
    std::promise<absl::StatusCode> answered;
    transport.Call(
        endpoint, "/conclave.v1.ProduceService/NoSuchMethod", Buffer(), {}, executor_,
        [&](absl::StatusOr<Buffer> answer) { answered.set_value(answer.status().code()); });
    return answered.get_future().get();
  }

  void RefuseAndGo() {
    auto client = std::make_unique<GrpcTransport>();
    auto transport = std::make_unique<GrpcTransport>();
    auto server = Listen(*transport);
    ASSERT_NE(server, nullptr);
    ASSERT_EQ(CallUnknown(*client, server->endpoint()), absl::StatusCode::kUnimplemented);
    client.reset();
    server.reset();
    transport.reset();
  }

  SystemClock clock_;
  ThreadExecutor executor_{clock_, {.name = "client"}};
  ThreadExecutor server_executor_{clock_, {.name = "server"}};
};

TEST_F(GrpcLifecycleTest, AServerStopsRightAfterItBegan) {
  for (int round = 0; round < kRounds; ++round) {
    GrpcTransport transport;
    ASSERT_NE(Listen(transport), nullptr);
  }
}

TEST_F(GrpcLifecycleTest, AServerStopsRightAfterItRefusedAnUnknownMethod) {
  GrpcTransport client;
  GrpcTransport transport;
  for (int round = 0; round < kRounds; ++round) {
    auto server = Listen(transport);
    ASSERT_NE(server, nullptr);
    ASSERT_EQ(CallUnknown(client, server->endpoint()), absl::StatusCode::kUnimplemented);
  }
}

TEST_F(GrpcLifecycleTest, AClientAndItsServerStopRightAfterARefusal) {
  for (int round = 0; round < kRounds; ++round) RefuseAndGo();
}

TEST_F(GrpcLifecycleTest, ManyClientsAndServersStartAndStopAtOnce) {
  std::vector<std::thread> threads;
  for (int i = 0; i < 4; ++i) {
    threads.emplace_back([this] {
      for (int round = 0; round < kRounds / 4; ++round) RefuseAndGo();
    });
  }
  for (std::thread& thread : threads) thread.join();
}

TEST_F(GrpcLifecycleTest, AClientStopsRightAfterItsStreamEnded) {
  for (int round = 0; round < kRounds; ++round) {
    GrpcTransport transport;
    auto server = Listen(transport);
    ASSERT_NE(server, nullptr);
    GrpcTransport client;
    Closed closed;
    auto stream = client.OpenStream(server->endpoint(), kStream, {}, executor_, &closed);
    ASSERT_TRUE(closed.closed.get_future().get().ok());
    std::promise<void> destroyed;
    executor_.Post([&] {
      stream.reset();
      destroyed.set_value();
    });
    destroyed.get_future().wait();
  }
}

// The client has disappeared before the server's executor accepts the stream. gRPC has finished the
// call, so the server must not start a read.
TEST_F(GrpcLifecycleTest, AServerAcceptsCallsThatHaveAlreadyEnded) {
  GrpcTransport transport;
  auto server = ListenAndRefuse(transport);
  ASSERT_NE(server, nullptr);
  GrpcTransport client;
  constexpr int kCalls = 40;
  for (int round = 0; round < kRounds / 10; ++round) {
    std::promise<void> go_on;
    // A separate executor, because the task may run only after this round has ended.
    server_executor_.Post([held = go_on.get_future().share()] { held.wait(); });
    std::vector<std::promise<absl::StatusCode>> answers(kCalls);
    for (auto& answer : answers) {
      client.Call(
          server->endpoint(), kStream, Buffer("late"),
          {.deadline = clock_.Now() + Duration::Milliseconds(1)}, executor_,
          [&answer](absl::StatusOr<Buffer> result) { answer.set_value(result.status().code()); });
    }
    for (auto& answer : answers) {
      EXPECT_EQ(answer.get_future().get(), absl::StatusCode::kDeadlineExceeded);
    }
    go_on.set_value();
  }
  std::promise<absl::StatusCode> answered;
  client.Call(server->endpoint(), kStream, Buffer("in time"), {}, executor_,
              [&](absl::StatusOr<Buffer> result) { answered.set_value(result.status().code()); });
  EXPECT_EQ(answered.get_future().get(), absl::StatusCode::kInvalidArgument);
}

// Reading stops while many bytes wait for the handler. It must not continue after the handler has
// ended the stream.
TEST_F(GrpcLifecycleTest, AServerRefusesLargeMessagesAtOnce) {
  GrpcTransport transport;
  auto server = ListenAndRefuse(transport);
  ASSERT_NE(server, nullptr);
  GrpcTransport client;
  const Buffer large(std::string(size_t{2} << 20, 'x'));
  for (int round = 0; round < kRounds; ++round) {
    std::promise<absl::StatusCode> answered;
    client.Call(server->endpoint(), kStream, large, {}, executor_,
                [&](absl::StatusOr<Buffer> result) { answered.set_value(result.status().code()); });
    EXPECT_EQ(answered.get_future().get(), absl::StatusCode::kInvalidArgument);
  }
}

TEST_F(GrpcLifecycleTest, AClientStopsWhileAnAbandonedStreamConnects) {
  for (int round = 0; round < kRounds; ++round) {
    GrpcTransport transport;
    auto server = Listen(transport);
    ASSERT_NE(server, nullptr);
    GrpcTransport client;
    Closed closed;
    auto stream = client.OpenStream(server->endpoint(), kStream, {}, executor_, &closed);
    std::promise<void> destroyed;
    executor_.Post([&] {
      stream.reset();
      destroyed.set_value();
    });
    destroyed.get_future().wait();
  }
}

}  // namespace
}  // namespace conclave
