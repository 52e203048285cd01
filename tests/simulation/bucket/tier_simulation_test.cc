#include "tests/simulation/bucket/tier_simulation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::bucket {
namespace {

TEST(TierSimulationTest, NoSeedLosesRecordsOrLeavesObjects) {
  int commits = 0;
  int restores = 0;
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    TierSimulation simulation(seed);
    ASSERT_EQ(simulation.Run(), absl::OkStatus()) << "seed " << seed;
    commits += simulation.commits();
    restores += simulation.restores();
  }
  EXPECT_GT(commits, 1'200);
  EXPECT_GT(restores, 40);
}

}  // namespace
}  // namespace conclave::bucket
