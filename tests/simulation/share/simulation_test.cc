#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>

#include "broker/share/progress.h"
#include "common/base/types/strong_int.h"
#include "tests/simulation/share/share_world.h"

namespace conclave::share {
namespace {

// The variable CONCLAVE_SHARE_SEEDS sets the number of seeds.
TEST(ShareSimulationTest, KeepsAllRulesUnderFaults) {
  const char* const wanted = std::getenv("CONCLAVE_SHARE_SEEDS");
  const int seeds = wanted == nullptr ? 300 : std::stoi(wanted);
  Totals sum;
  for (int seed = 1; seed <= seeds; ++seed) {
    ShareWorld world(seed);
    ASSERT_EQ(world.Run(), "") << "seed " << seed;
    sum.accepted += world.totals().accepted;
    sum.dead_letters += world.totals().dead_letters;
    sum.discarded += world.totals().discarded;
    sum.deleted += world.totals().deleted;
  }
  EXPECT_GT(std::min({sum.accepted, sum.dead_letters, sum.discarded, sum.deleted}), seeds)
      << "the simulation must finish records in every way";
}

}  // namespace
}  // namespace conclave::share
