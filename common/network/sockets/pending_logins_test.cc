#include "common/network/sockets/pending_logins.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <string>
#include <utility>

#include "common/network/sockets/listening_sockets.h"
#include "common/network/sockets/work_allowance.h"
#include "common/network/tls/testing/tls_test_client.h"

namespace conclave {
namespace {

class PendingLoginsTest : public testing::Test {
 protected:
  struct Pair {
    // Waits for the end of the connection.
    bool Ends(int timeout_ms = 30'000) const {
      pollfd end = {client.get(), POLLRDHUP, 0};
      return poll(&end, 1, timeout_ms) == 1;
    }
    bool IsOpen() const { return !Ends(0); }

    FileDescriptor client;
    FileDescriptor server;
    bool is_admitted;
  };

  Pair Connect(PendingLogins& pending, const char* source = "127.0.0.1") {
    FileDescriptor client = ConnectToLoopback(listening_.port, source);
    pollfd waiting = {listening_.sockets[0].get(), POLLIN, 0};
    poll(&waiting, 1, -1);
    FileDescriptor server(accept(waiting.fd, nullptr, nullptr));
    const bool is_admitted = pending.Admit(server.get());
    return {std::move(client), std::move(server), is_admitted};
  }

  const ListeningSockets listening_ = Listen({"127.0.0.1", 0}).value();
};

constexpr std::chrono::hours kNoTimeLimit{1};

TEST_F(PendingLoginsTest, LimitsTheRateOfEachAddress) {
  PendingLogins pending({.connections_per_second = 1});
  while (Connect(pending).is_admitted) continue;
  EXPECT_TRUE(Connect(pending, "127.0.0.2").is_admitted);
}

TEST_F(PendingLoginsTest, EvictsTheOldestOfTheBusiestAddress) {
  PendingLogins pending({.connections = 3, .time = kNoTimeLimit});
  const Pair lonely = Connect(pending, "127.0.0.2");
  const Pair oldest = Connect(pending);
  const Pair second = Connect(pending);
  const Pair newcomer = Connect(pending, "127.0.0.3");
  EXPECT_TRUE(oldest.Ends());
  EXPECT_TRUE(lonely.IsOpen() && second.IsOpen() && newcomer.IsOpen());
}

TEST_F(PendingLoginsTest, EndsOnlyConnectionsWithoutALogin) {
  PendingLogins pending({.time = std::chrono::seconds(1)});
  const Pair user = Connect(pending);
  pending.MarkLoggedIn(PeerOf(user.server.get()));
  EXPECT_TRUE(Connect(pending).Ends());
  EXPECT_TRUE(user.IsOpen());
}

TEST_F(PendingLoginsTest, LimitsBytesAndCalls) {
  PendingLogins pending({.time = kNoTimeLimit, .received_bytes = 1000, .refused_calls = 1});
  const Pair quiet = Connect(pending);
  const Pair loud = Connect(pending);
  ASSERT_EQ(write(loud.client.get(), std::string(2000, 'x').data(), 2000), 2000);
  EXPECT_TRUE(loud.Ends());
  pending.CountRefusedCall(PeerOf(quiet.server.get()));
  EXPECT_TRUE(quiet.IsOpen());
  pending.CountRefusedCall(PeerOf(quiet.server.get()));
  EXPECT_TRUE(quiet.Ends());
}

TEST_F(PendingLoginsTest, EachAddressHasAPoolOfWorkThatLimitsOnlyStrangers) {
  PendingLogins pending({.time = kNoTimeLimit});
  const Pair stranger = Connect(pending);
  const Pair user = Connect(pending, "127.0.0.2");
  const auto spend = [](const Pair& pair, int64_t units) {
    return WorkAllowance::Of(pair.server.get())->Spend(units);
  };
  EXPECT_TRUE(spend(stranger, 10'000));
  EXPECT_FALSE(spend(stranger, 100));
  EXPECT_TRUE(spend(user, 10'000));
  pending.MarkLoggedIn(PeerOf(user.server.get()));
  EXPECT_TRUE(spend(user, 1'000'000));
  ASSERT_GE(dup2(user.client.get(), stranger.server.get()), 0);
  EXPECT_EQ(WorkAllowance::Of(stranger.server.get()), nullptr);
}

TEST_F(PendingLoginsTest, AReferenceLeavesAReusedDescriptorAlone) {
  PendingLogins pending({.time = kNoTimeLimit});
  const Pair first = Connect(pending);
  const Pair second = Connect(pending);
  const SocketReference reference(first.server.get());
  ASSERT_GE(dup2(second.server.get(), first.server.get()), 0);
  EXPECT_FALSE(reference.IsOpen());
  reference.Shutdown();
  EXPECT_TRUE(second.IsOpen());
}

}  // namespace

}  // namespace conclave
