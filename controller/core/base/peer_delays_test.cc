#include "controller/core/base/peer_delays.h"

#include <gtest/gtest.h>

namespace conclave::controller {
namespace {

TEST(PeerDelaysTest, ComparesOnlyWithRecentPeersThatAreAsBusy) {
  const auto sample = [](int broker, int ms, double bytes = 0, int second = 0) {
    return PeerDelays::Sample{BrokerId(broker),
                              Duration::Milliseconds(ms),
                              {.client_bytes = bytes},
                              MonotonicTime() + Duration::Seconds(second)};
  };
  PeerDelays peers;
  peers.Add(DirectoryId::FromRandom(1, 1), sample(1, 500));
  EXPECT_EQ(peers.PeersOf(sample(1, 500)), std::vector<Duration>());
  peers.Add(DirectoryId::FromRandom(1, 2), sample(2, 2, 8e6));
  peers.Add(DirectoryId::FromRandom(1, 3), sample(3, 1));
  peers.Add(DirectoryId::FromRandom(1, 4), sample(3, 40));
  EXPECT_EQ(peers.PeersOf(sample(1, 500)),
            (std::vector{Duration::Milliseconds(2), Duration::Milliseconds(40)}));
  EXPECT_EQ(peers.PeersOf(sample(1, 500, 10e6)), std::vector{Duration::Milliseconds(2)});
  EXPECT_EQ(peers.PeersOf(sample(1, 500, 20e6)), std::vector<Duration>());
  EXPECT_EQ(peers.PeersOf(sample(1, 500, 0, 11)), std::vector<Duration>());
}

}  // namespace
}  // namespace conclave::controller
