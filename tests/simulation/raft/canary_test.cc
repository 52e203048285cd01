// Runs the simulation with deliberate bugs in the driver. The expected invariant must detect each
// of them. simulation_test runs the same seeds without bugs.
#include <gtest/gtest.h>

#include "tests/simulation/raft/canary_runs.h"
#include "tests/simulation/raft/violation.h"

namespace conclave::raft::sim {
namespace {

TEST(RaftCanary, R1_AForgottenVoteIsDetectedByOneVoteATerm) {
  const CanaryRuns runs = RunCanary(DriverFault::kVoteForgotten, kOneVote, 2);
  EXPECT_GE(runs.caught, 1u);
}

TEST(RaftCanary, AnAckBeforeTheSyncIsDetectedByDurabilityOfCommits) {
  const CanaryRuns runs = RunCanary(DriverFault::kAckBeforeSync, kDurability, 2);
  EXPECT_GE(runs.caught, 1u);
}

TEST(RaftCanary, ALeaderThatCountsUnsyncedEntriesIsDetectedByDurabilityOfCommits) {
  const CanaryRuns runs = RunCanary(DriverFault::kLeaderCountsUnsynced, kDurability, 2);
  EXPECT_GE(runs.caught, 1u);
}

TEST(RaftCanary, ACutBeforeTheSnapshotIsSyncedIsDetectedBySnapshotCoverage) {
  const CanaryRuns runs = RunCanary(DriverFault::kCutBeforeSnapshotSync, kSnapshotCoverage, 2);
  EXPECT_GE(runs.caught, 1u);
}

}  // namespace
}  // namespace conclave::raft::sim
