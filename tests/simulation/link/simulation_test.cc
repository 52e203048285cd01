#include "tests/simulation/link/simulation.h"

#include <iostream>
#include <utility>

#include "glog/logging.h"
#include "gtest/gtest.h"

namespace conclave::link_sim {
namespace {

constexpr uint64_t kSeeds = 12;

// Most of these counts are about half of what the seeds reach. A run without such events proves
// nothing.
constexpr std::pair<const char*, uint64_t> kFloors[] = {
    {"records copied", 6000},
    {"gaps copied", 1000},
    {"offsets copied", 130},
    {"records verified", 4000},
    {"records set aside", 200},
    {"rewinds", 15},
    {"forced promotions", 4},
    {"clean promotions", 13},
    {"COPY_STATE_DIVERGED", 1},
    {"sources that have grown", 2},
    {"uploaded segments given up", 20},
    {"links cut", 10},
    {"nodes without power", 35},
};

TEST(LinkSimulation, KeepsAllInvariants) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  cluster_sim::Coverage coverage;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const cluster_sim::RunResult result = RunSeed(seed);
    EXPECT_EQ(result.violation, "") << ReplayCommand(seed);
    coverage += result.coverage;
  }
  std::cout << coverage << std::endl;
  for (const auto& [what, floor] : kFloors) EXPECT_GE(coverage[what], floor) << what;
}

TEST(LinkSimulation, RepeatsASeedExactly) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  EXPECT_EQ(RunSeed(1).trace_hash, RunSeed(1).trace_hash);
}

}  // namespace
}  // namespace conclave::link_sim
