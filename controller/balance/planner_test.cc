#include "controller/balance/planner.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cmath>
#include <iostream>
#include <numeric>
#include <set>

#include "common/base/random/random.h"
#include "controller/balance/test_cluster.h"

namespace conclave::controller {

namespace {

// A cluster whose racks have equal numbers of brokers. The sizes of its partitions differ by up to
// a factor of 100, and the brokers of each partition are random.
class RandomCluster : public TestCluster {
 public:
  RandomCluster(Random& random, int brokers, int racks, int partitions, bool keeps_racks)
      : racks_(racks) {
    for (int id = 0; id < brokers; ++id) Add(id, 1 + random.Below(2));
    for (int i = 0; i < partitions; ++i) {
      std::vector<int> holders;
      std::set<std::string> used;
      while (holders.size() < 3) {
        const auto id = static_cast<int>(random.Below(static_cast<uint64_t>(brokers)));
        const bool has_own_rack = racks > 0 && keeps_racks;
        if (used.insert(has_own_rack ? RackOf(id) : std::to_string(id)).second)
          holders.push_back(id);
      }
      const double bytes =
          std::pow(100, static_cast<double>(random.Below(1'000)) / 1'000) * kGiB / 10;
      AddPartitions(1, holders, static_cast<uint64_t>(bytes));
    }
  }

  void Add(int id, uint64_t disks = 1) { AddBroker(id, RackOf(id), disks); }
  std::string RackOf(int id) const { return racks_ == 0 ? "" : std::to_string(id % racks_); }

  void ExpectHardGoals(const std::set<int>& empty = {}) {
    for (const Partition& partition : partitions()) {
      std::set<std::string> places;
      for (const PartitionReplica& replica : partition.replicas) {
        const int id = replica.broker.value();
        places.insert(racks_ > 0 ? RackOf(id) : std::to_string(id));
        ASSERT_FALSE(empty.contains(id));
      }
      ASSERT_EQ(places.size(), 3u);
    }
  }

  // With three racks, each rack has all bytes, so only its own brokers can be even.
  void ExpectEven(const std::set<int>& empty = {}) {
    ExpectWithinTolerance("leaders", Leaders(), empty, false, 1);
    ExpectWithinTolerance("bytes", SumByBroker(sizes), empty, racks_ == 3, 0);
  }

 private:
  void ExpectWithinTolerance(const char* what, const std::map<int, uint64_t>& sums,
                             const std::set<int>& empty, bool by_rack, double unit) {
    std::map<std::string, std::vector<double>> groups;
    for (const auto& [id, sum] : sums) {
      if (!empty.contains(id))
        groups[by_rack ? RackOf(id) : ""].push_back(static_cast<double>(sum));
    }
    for (const auto& [rack, values] : groups) {
      const double mean =
          std::reduce(values.begin(), values.end()) / static_cast<double>(values.size());
      for (const double value : values)
        ASSERT_NEAR(value, mean, std::max(0.101 * mean, unit)) << what << " " << rack;
    }
  }

  const int racks_;
};

class PlannerTest : public ::testing::TestWithParam<uint64_t> {
 protected:
  Random random_{GetParam()};
  const int racks_ = std::array{0, 3, 4}[GetParam() % 3];
  const int brokers_ = std::max(racks_, 2) * static_cast<int>(random_.Between(3, 8));
  const int partitions_ = brokers_ * static_cast<int>(random_.Between(20, 100));
};

TEST_P(PlannerTest, MeetsAllGoalsAndComesToRest) {
  RandomCluster cluster(random_, brokers_, racks_, partitions_, /*keeps_racks=*/false);
  cluster.Stop(0, /*is_gone=*/true);
  cluster.Decommission(1);
  ASSERT_TRUE(cluster.Settle());
  cluster.ExpectHardGoals({0, 1});
  cluster.ExpectEven({0, 1});
}

TEST_P(PlannerTest, ANewBrokerCostsLittleMoreThanItsShare) {
  RandomCluster cluster(random_, brokers_, racks_, partitions_, /*keeps_racks=*/true);
  ASSERT_TRUE(cluster.Settle());
  cluster.copied = 0;
  cluster.Add(brokers_);
  ASSERT_TRUE(cluster.Settle());
  cluster.ExpectHardGoals();
  cluster.ExpectEven();
  // No plan can copy less than the smallest share that counts as even.
  const double all =
      3 * static_cast<double>(std::reduce(cluster.sizes.begin(), cluster.sizes.end()));
  const double share = all / (racks_ == 3 ? brokers_ + 3 : brokers_ + 1);
  EXPECT_LE(static_cast<double>(cluster.copied), 1.3 * 0.9 * share);
  std::cout << "copied " << static_cast<double>(cluster.copied) / (0.9 * share)
            << " times the least\n";
}

// The balancer starts only some moves of a plan, and the logs change meanwhile.
TEST_P(PlannerTest, FillsNoDiskAndRestsAlthoughSizesChangeALittle) {
  RandomCluster cluster(random_, brokers_, racks_, partitions_, /*keeps_racks=*/true);
  cluster.Add(brokers_);
  const uint64_t small = cluster.capacities[TestCluster::Disk(brokers_)] = 20 * kGiB;
  for (int round = 0;; ++round) {
    ASSERT_LT(round, 40);
    const BalancePlan plan = cluster.Plan();
    if (plan.moves.empty()) break;
    for (const PlannedMove& move : plan.moves) {
      if (random_.Chance(0.6)) cluster.Apply(move);
    }
    ASSERT_LE(cluster.BytesByDisk()[TestCluster::Disk(brokers_)], small * 8 / 10);
    for (uint64_t& size : cluster.sizes) size -= random_.Below(size / 1'000);
  }
  cluster.ExpectHardGoals();
}

TEST_P(PlannerTest, RestsInTinyClustersWhoseGoalsContradictEachOther) {
  for (int trial = 0; trial < 40; ++trial) {
    TestCluster cluster;
    const auto brokers = static_cast<int>(random_.Between(2, 5));
    for (int id = 0; id < brokers; ++id)
      cluster.AddBroker(id, racks_ == 0 ? "" : std::to_string(id % 2), 1 + random_.Below(2));
    for (int64_t left = random_.Between(2, 16); left > 0; --left) {
      std::vector<int> holders = {static_cast<int>(random_.Below(static_cast<uint64_t>(brokers)))};
      if (random_.Chance(0.4)) holders.push_back((holders[0] + 1) % brokers);
      cluster.AddPartitions(1, holders, uint64_t{1} << random_.Below(36),
                            uint64_t{1} << random_.Below(28));
    }
    ASSERT_TRUE(cluster.Settle()) << trial;
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, PlannerTest, ::testing::Range<uint64_t>(0, 24));

TEST(LargePlanTest, TwoHundredBrokersWithAHundredThousandPartitions) {
  Random random(1);
  RandomCluster cluster(random, 199, 4, 100'000, /*keeps_racks=*/true);
  const auto report = [&](const char* what) {
    const LoadTracker loads = cluster.Loads();
    const auto start = std::chrono::steady_clock::now();
    const size_t moves =
        PlanBalance(cluster.metadata, loads, cluster.absences, cluster.config).moves.size();
    const std::chrono::duration<double> time = std::chrono::steady_clock::now() - start;
    std::cout << what << ": " << moves << " moves in " << time.count() << " s\n";
  };
  report("random placement");
  ASSERT_TRUE(cluster.Settle());
  report("at rest");
  cluster.copied = 0;
  cluster.Add(199);
  report("a new broker");
  ASSERT_TRUE(cluster.Settle());
  cluster.ExpectEven();
  const uint64_t share = 3 * std::reduce(cluster.sizes.begin(), cluster.sizes.end()) / 200;
  EXPECT_LE(static_cast<double>(cluster.copied), 1.3 * 0.9 * static_cast<double>(share));
  cluster.Stop(0, /*is_gone=*/true);
  report("a lost broker");
  ASSERT_TRUE(cluster.Settle());
  cluster.ExpectHardGoals({0});
}

}  // namespace

}  // namespace conclave::controller
