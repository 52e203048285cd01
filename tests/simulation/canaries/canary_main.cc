// Runs the cluster simulation with a deliberate bug, which is linked instead of the correct code.
// The expected invariant must detect it.
#include <glog/logging.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <iostream>
#include <string>
#include <vector>

#include "tests/simulation/cluster/simulation.h"
#include "tests/simulation/link/simulation.h"
#include "tests/simulation/operator/simulation.h"

namespace conclave::cluster_sim {
namespace {

// The number of seeds to try. Most bugs are detected within a few.
constexpr uint64_t kSeeds = 200;

// Command line arguments: the name of the bug, a part of the expected invariant's message, the seed
// to try first, and the features without which the bug cannot be detected. The features "link" and
// "operator" select these simulations.
std::string g_canary;
std::string g_caught_by;
uint64_t g_first_seed = 1;
std::vector<std::string> g_needs;

bool Needs(const std::string& feature) { return std::ranges::count(g_needs, feature) > 0; }

bool HasNeededFeatures(uint64_t seed) {
  if (!Needs("operator")) return Needs("link") || SwarmOf(seed).Has(g_needs);
  return std::ranges::all_of(g_needs, [&](const std::string& feature) {
    return feature == "operator" || operator_sim::FeaturesOf(seed).at(feature);
  });
}

RunResult RunNeededSimulation(uint64_t seed) {
  if (Needs("operator")) return operator_sim::RunSeed(seed);
  if (Needs("link")) return link_sim::RunSeed(seed);
  return RunSeed(
      {.seed = seed, .may_have_bucket = Needs("bucket"), .may_have_queue = Needs("queue")});
}

TEST(Canary, IsDetectedByTheExpectedInvariant) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  uint64_t others = 0;
  for (uint64_t seed = g_first_seed, tried = 0; tried < kSeeds; ++seed) {
    if (!HasNeededFeatures(seed)) continue;
    ++tried;
    const RunResult result = RunNeededSimulation(seed);
    if (result.violation.empty()) continue;
    if (result.violation.find(g_caught_by) != std::string::npos) {
      std::cout << g_canary << " is caught by seed " << seed << ", after " << others
                << " that something else noticed: " << result.violation << std::endl;
      return;
    }
    std::cout << "seed " << seed << ": " << result.violation << std::endl;
    ++others;
  }
  FAIL() << g_canary << " is not caught by \"" << g_caught_by << "\" in " << kSeeds << " seeds; "
         << others << " noticed something else";
}

}  // namespace

int Main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  CHECK_GE(argc, 4) << "usage: canary_test NAME CAUGHT_BY FIRST_SEED [FEATURE...]";
  g_canary = argv[1];
  g_caught_by = argv[2];
  g_first_seed = std::stoull(argv[3]);
  g_needs.assign(argv + 4, argv + argc);
  return RUN_ALL_TESTS();
}

}  // namespace conclave::cluster_sim

int main(int argc, char** argv) { return conclave::cluster_sim::Main(argc, argv); }
