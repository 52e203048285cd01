#include "common/base/budget/connection_memory_limiter.h"

#include <gtest/gtest.h>

#include <list>
#include <string>

namespace conclave {
namespace {

class ConnectionMemoryLimiterTest : public testing::Test {
 protected:
  // The first letter of `peer` is its host.
  void Connect(const std::string& peer, size_t bytes) {
    memory_.Add(this, peer, peer.substr(0, 1), [this, peer] { closed_ += peer; });
    charges_.emplace_back(memory_, peer).Set(bytes);
  }

  ConnectionMemoryLimiter memory_{1000};
  std::list<ConnectionMemoryLimiter::Charge> charges_;
  std::string closed_;
};

TEST_F(ConnectionMemoryLimiterTest, ClosesTheLargestConnectionOfTheLargestHost) {
  Connect("a1", 300);
  Connect("a2", 310);
  Connect("b1", 390);
  EXPECT_EQ(closed_, "");
  charges_.back().Set(400);
  charges_.back().Set(500);
  EXPECT_EQ(closed_, "a2");
  memory_.Remove(this, "a2");
  charges_.clear();
  EXPECT_EQ(memory_.used_bytes(), 0u);
}

TEST_F(ConnectionMemoryLimiterTest, OnlySmallConnectionsGrowWhileClosedOnesKeepMuchMemory) {
  Connect("a1", 1400);
  Connect("a2", 200);
  Connect("b1", 2);
  EXPECT_EQ(closed_, "a1a2");
}

}  // namespace
}  // namespace conclave
