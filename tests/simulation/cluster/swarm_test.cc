#include "tests/simulation/cluster/swarm.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>

#include "tests/simulation/cluster/simulation.h"

namespace conclave::cluster_sim {
namespace {

// The names of two features, in alphabetical order.
using FeaturePair = std::pair<std::string, std::string>;

// Returns the pairs of features that no seed has, each with its reason.
std::map<FeaturePair, std::string> PairsThatNeverMeet() {
  const std::string opposites = "one is the absence of the other";
  const std::string only_copy = "the fault may destroy the only copy of an acknowledged record";
  return {
      {{"fsync", "unsynced"}, opposites},
      {{"fsync", "sync_quorum"}, opposites},
      {{"sync_quorum", "unsynced"}, opposites},
      {{"journal", "no_journal"}, opposites},
      {{"one_shard", "shards"}, opposites},
      {{"directories", "one_shard"}, "each directory has its own shards"},
      {{"lost_disks", "one_shard"}, "DirectoryFaults needs brokers with several directories"},
      {{"one_shard", "order"}, "requests can overtake each other only between shards"},
      {{"damaged_journals", "no_journal"}, "there is no journal to damage"},
      {{"damaged_journals", "unsynced"}, "all brokers lose power, which only fsync survives"},
      {{"damaged_journals", "minimum_of_one"}, only_copy},
      {{"lost_disks", "minimum_of_one"}, only_copy},
      {{"minimum_of_one", "unsynced"}, "one power loss may destroy an acknowledged record"},
  };
}

std::map<FeaturePair, int> CountPairs(uint64_t seeds) {
  std::map<FeaturePair, int> counts;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    const std::map<std::string, bool> features = SwarmOf(seed).Features();
    for (auto a = features.begin(); a != features.end(); ++a) {
      for (auto b = std::next(a); b != features.end(); ++b)
        counts[{a->first, b->first}] += a->second && b->second;
    }
  }
  return counts;
}

TEST(SwarmTest, EachPairOfFeaturesMeetsOrHasAReason) {
  std::map<FeaturePair, int> counts = CountPairs(2'000);
  for (const auto& [pair, reason] : PairsThatNeverMeet()) {
    EXPECT_EQ(counts.at(pair), 0) << pair.first << " meets " << pair.second << " although "
                                  << reason;
    counts.erase(pair);
  }
  for (const auto& [pair, count] : counts)
    EXPECT_GE(count, 5) << pair.first << " seldom or never meets " << pair.second;
}

}  // namespace
}  // namespace conclave::cluster_sim
