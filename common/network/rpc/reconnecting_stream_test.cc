#include "common/network/rpc/reconnecting_stream.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "common/network/rpc/produce_payloads.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/memory_transport.h"
#include "common/testing/allow_all_gate.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave {
namespace {

using Client = ReconnectingStream<v1::ProduceRequest, v1::ProduceResponse>;
using Session = TypedServerStream<v1::ProduceRequest, v1::ProduceResponse>;

// A server that answers each message with its correlation id, or refuses each stream.
class TestServer : private MessageHandler<v1::ProduceRequest> {
 public:
  TestServer(MemoryNetwork& network, const std::string& name, Executor& executor)
      : transport_(network.Join(name)) {
    MethodTable table{std::make_shared<AllowAllGate>()};
    table.Stream<v1::ProduceRequest, v1::ProduceResponse>(
        produce_methods::kProduceStream, executor, [this](std::unique_ptr<Session> session) {
          ++streams;
          session_ = std::move(session);
          if (refuses) return session_->Finish(MakeError(v1::NOT_READY, "refused by the test"));
          session_->Start(this);
        });
    auto server = transport_->Listen(name + ":1", table.ServerMethods());
    EXPECT_TRUE(server.ok()) << server.status();
    server_ = *std::move(server);
  }

  void Finish(const absl::Status& status) { session_->Finish(status); }

  int streams = 0;
  bool refuses = false;
  bool answers = true;
  std::vector<int64_t> received;

 private:
  void OnMessage(v1::ProduceRequest message) override {
    received.push_back(message.correlation_id());
    if (!answers) return;
    v1::ProduceResponse response;
    response.set_correlation_id(message.correlation_id());
    session_->Send(response);
  }
  void OnClosed(absl::Status) override {}

  const std::unique_ptr<Transport> transport_;
  std::unique_ptr<Server> server_;
  std::unique_ptr<Session> session_;
};

// Opens each stream to `endpoint` and sends a hello with a new number.
class Owner : public Client::Handler {
 public:
  Owner(const Client::Options& options, Transport& transport, SimExecutor& executor, uint64_t seed)
      : stream(produce_methods::kProduceStream, options, transport, executor, Random(seed), *this),
        executor_(executor) {}

  void OnMayOpen() override {
    opened_at.push_back(executor_.clock().Now());
    stream.Open(endpoint);
    v1::ProduceRequest hello;
    hello.set_correlation_id(static_cast<int64_t>(opened_at.size()));
    stream.Send(hello);
  }
  void OnMessage(v1::ProduceResponse message) override {
    received.push_back(message.correlation_id());
  }
  void OnClosed(absl::Status status) override {
    EXPECT_FALSE(stream.is_open());
    closed_at.push_back(executor_.clock().Now());
    closed.push_back(std::move(status));
  }

  // The pauses between the end of each stream and the next attempt.
  std::vector<Duration> Pauses() const {
    std::vector<Duration> pauses;
    for (size_t i = 0; i < closed_at.size() && i + 1 < opened_at.size(); ++i) {
      pauses.push_back(opened_at[i + 1] - closed_at[i]);
    }
    return pauses;
  }

  std::string endpoint = "one:1";
  std::vector<int64_t> received;
  std::vector<absl::Status> closed;
  std::vector<MonotonicTime> opened_at;
  std::vector<MonotonicTime> closed_at;
  Client stream;

 private:
  SimExecutor& executor_;
};

class ReconnectingStreamTest : public ::testing::Test {
 protected:
  std::unique_ptr<Owner> MakeOwner(const Client::Options& options = {}, uint64_t seed = 1) {
    return std::make_unique<Owner>(options, *client_, executor_, seed);
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  SimExecutor server_executor_{scheduler_, clock_};
  MemoryNetwork network_;
  std::unique_ptr<Transport> client_ = network_.Join("client");
  TestServer one_{network_, "one", server_executor_};
  TestServer two_{network_, "two", server_executor_};
};

TEST_F(ReconnectingStreamTest, OpensTheNextStreamWhereTheOwnerWantsIt) {
  auto owner = MakeOwner();
  owner->OnMayOpen();
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_TRUE(owner->closed.empty());
  EXPECT_EQ(owner->received, std::vector<int64_t>{1});

  owner->endpoint = "two:1";
  one_.Finish(MakeError(v1::NOT_READY, "stopped by the test"));
  scheduler_.RunFor(Duration::Milliseconds(10));
  ASSERT_EQ(owner->closed.size(), 1u);
  EXPECT_EQ(ErrorCodeOf(owner->closed[0]), v1::NOT_READY);
  EXPECT_TRUE(owner->stream.is_pausing());
  EXPECT_EQ(two_.streams, 0);
  scheduler_.RunFor(Duration::Milliseconds(20));
  EXPECT_FALSE(owner->stream.is_pausing());
  EXPECT_EQ(two_.received, std::vector<int64_t>{2});
  EXPECT_EQ(owner->received, (std::vector<int64_t>{1, 2}));
  EXPECT_EQ(one_.streams, 1);
}

TEST_F(ReconnectingStreamTest, PausesGrowToTheirLimitAndDiffer) {
  one_.refuses = true;
  auto owner = MakeOwner({}, 1);
  auto other = MakeOwner({}, 2);
  owner->OnMayOpen();
  other->OnMayOpen();
  scheduler_.RunFor(Duration::Seconds(5));
  const std::vector<Duration> pauses = owner->Pauses();
  ASSERT_GE(pauses.size(), 8u);
  const std::vector<int64_t> expected = {20, 40, 80, 160, 320, 500, 500, 500};
  for (size_t i = 0; i < expected.size(); ++i) {
    EXPECT_GE(pauses[i], Duration::Milliseconds(expected[i]) * 8 / 10) << i;
    EXPECT_LE(pauses[i], Duration::Milliseconds(expected[i]) * 12 / 10) << i;
  }
  EXPECT_NE(pauses, other->Pauses());
}

TEST_F(ReconnectingStreamTest, AMessageMakesTheNextPauseShort) {
  one_.refuses = true;
  auto owner = MakeOwner();
  owner->OnMayOpen();
  scheduler_.RunFor(Duration::Seconds(3));
  one_.refuses = false;
  scheduler_.RunFor(Duration::Seconds(1));
  ASSERT_EQ(owner->received.size(), 1u);
  one_.Finish(absl::OkStatus());
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_LE(owner->Pauses().back(), Duration::Milliseconds(24));
  EXPECT_EQ(owner->received.size(), 2u);
}

TEST_F(ReconnectingStreamTest, TheOwnerCanDecideWhenThePeerWorks) {
  auto owner = MakeOwner({.message_resets_pause = false});
  owner->OnMayOpen();
  for (int i = 0; i < 6; ++i) {
    scheduler_.RunFor(Duration::Seconds(1));
    one_.Finish(absl::OkStatus());
  }
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_GE(owner->Pauses().back(), Duration::Milliseconds(400));
  owner->stream.ResetPause();
  one_.Finish(absl::OkStatus());
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_LE(owner->Pauses().back(), Duration::Milliseconds(24));
}

TEST_F(ReconnectingStreamTest, LeavesASilentPeer) {
  auto owner = MakeOwner({.silence_limit = Duration::Seconds(3)});
  owner->OnMayOpen();
  scheduler_.RunFor(Duration::Seconds(2));
  // Each message postpones the end.
  owner->stream.Send(v1::ProduceRequest());
  scheduler_.RunFor(Duration::Milliseconds(2900));
  EXPECT_TRUE(owner->closed.empty());
  one_.answers = false;
  scheduler_.RunFor(Duration::Milliseconds(200));
  ASSERT_EQ(owner->closed.size(), 1u);
  EXPECT_EQ(ErrorCodeOf(owner->closed[0]), v1::REQUEST_TIMED_OUT);
  EXPECT_EQ(owner->opened_at.size(), 2u);
}

TEST_F(ReconnectingStreamTest, CloseEndsThePauseAndOpenDoesNotWaitForIt) {
  auto owner = MakeOwner();
  owner->OnMayOpen();
  owner->stream.ReconnectLater();
  EXPECT_TRUE(owner->stream.is_pausing());
  owner->stream.Close();
  EXPECT_FALSE(owner->stream.is_pausing());
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(owner->opened_at.size(), 1u);
  EXPECT_TRUE(owner->closed.empty());

  owner->stream.ReconnectLater();
  owner->stream.Open("two:1");
  EXPECT_FALSE(owner->stream.is_pausing());
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_TRUE(owner->stream.is_open());
  EXPECT_EQ(owner->opened_at.size(), 1u);
  EXPECT_EQ(two_.streams, 1);
}

TEST_F(ReconnectingStreamTest, NothingHappensAfterItIsDestroyed) {
  auto owner = MakeOwner({.silence_limit = Duration::Seconds(1)});
  owner->OnMayOpen();
  owner->stream.ReconnectLater();
  owner.reset();
  owner = MakeOwner({.silence_limit = Duration::Seconds(1)});
  owner->OnMayOpen();
  owner.reset();
  scheduler_.RunFor(Duration::Seconds(5));
  EXPECT_EQ(executor_.waiting(), 0u);
}

}  // namespace
}  // namespace conclave
