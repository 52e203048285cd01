// Runs a thousand seeds with the correct code. Each run has at least 30 simulated seconds of faults
// and then a recovery. See docs/testing-raft.md.
#include "tests/simulation/raft/simulation.h"

#include <gtest/gtest.h>

#include <iostream>

namespace conclave::raft::sim {
namespace {

constexpr uint64_t kSeedsPerBatch = 100;
constexpr uint64_t kBatches = 10;

class RaftSimulation : public testing::TestWithParam<uint64_t> {};

TEST_P(RaftSimulation, KeepsItsInvariantsAndRecovers) {
  RunCounters total;
  for (uint64_t i = 1; i <= kSeedsPerBatch; ++i) {
    const RunOptions options{.seed = GetParam() * kSeedsPerBatch + i};
    const RunResult result = RunSeed(options);
    ASSERT_FALSE(result.violation)
        << "seed " << options.seed << " violates " << result.violation->invariant << ": "
        << result.violation->detail << "\nreplay: " << ReplayCommand(options);
    EXPECT_GE(result.simulated, Duration::Seconds(30)) << "seed " << options.seed;
    EXPECT_GE(result.counters.events, 2'000u) << "seed " << options.seed;
    total += result.counters;
  }
  std::cout << kSeedsPerBatch << " seeds: " << total.ToString() << std::endl;

  // A simulation without faults finds nothing, so each kind must occur.
  EXPECT_GE(total.elections_won, 1'000u);
  EXPECT_GE(total.truncations, 200u);
  EXPECT_GE(total.committed, 20'000u);
  EXPECT_GE(total.reads_confirmed, 1'000u);
  EXPECT_GE(total.crashes_that_lost_writes, 50u);
  EXPECT_GE(total.one_way_cuts, 200u);
  EXPECT_GE(total.partitions, 200u);
  EXPECT_GE(total.pre_votes_refused, 1'000u);
  EXPECT_GE(total.quorum_resignations, 50u);
  EXPECT_GE(total.stall_resignations, 1u);
  EXPECT_GE(total.wipes, 1u);
  EXPECT_GE(total.exchanges, 10u);
  EXPECT_GT(total.snapshots_saved, 0u);
  EXPECT_GT(total.snapshots_lost, 0u);
  EXPECT_GT(total.snapshots_damaged, 0u);
  EXPECT_GT(total.snapshots_installed, 0u);
  EXPECT_GT(total.starts_from_snapshot, 0u);
  EXPECT_GT(total.starts_without_snapshot, 0u);
  EXPECT_GT(total.log_cuts, 0u);
  EXPECT_GT(total.voter_changes, 0u);
  EXPECT_GT(total.unguarded_changes, 0u);
  EXPECT_GT(total.address_changes, 0u);
  EXPECT_GT(total.removed_leaders, 0u);
  EXPECT_GT(total.replaced_disks, 0u);
  EXPECT_GT(total.refused_disks, 0u);
  EXPECT_GT(total.transfers, 0u);
}

INSTANTIATE_TEST_SUITE_P(Seeds, RaftSimulation, testing::Range<uint64_t>(0, kBatches));

}  // namespace
}  // namespace conclave::raft::sim
