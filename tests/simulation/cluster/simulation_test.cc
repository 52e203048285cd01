#include "tests/simulation/cluster/simulation.h"

#include <glog/logging.h>
#include <gtest/gtest.h>

#include <iostream>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

namespace conclave::cluster_sim {
namespace {

constexpr uint64_t kSeedsPerBatch = 50;
constexpr uint64_t kBatches = 3;

class ClusterSimulation : public testing::TestWithParam<uint64_t> {
 protected:
  ClusterSimulation() { FLAGS_minloglevel = google::GLOG_FATAL; }
};

// Minimum counts for each batch of seeds, because a simulation without events and faults finds
// nothing. They are about half of the lowest count of all batches.
constexpr std::pair<const char*, uint64_t> kFloors[] = {
    // Results of clients.
    {"acknowledged", 44'000},
    {"sends refused", 3'000},
    {"sends unknown", 80},
    {"polled", 32'000},
    {"offsets committed", 3'400},
    {"offsets read", 14'000},
    {"group offsets read", 500},
    {"group commits acknowledged", 30},
    {"records polled", 16'000},
    {"records polled again", 20},
    {"operations checked", 100'000},
    {"Kafka records acknowledged", 1'000},
    {"Kafka records fetched", 5'000},
    {"incremental Kafka fetches", 800},
    {"Kafka commits acknowledged", 400},
    {"classic assignments", 30},
    {"partitions assigned by heartbeats", 20},
    {"classic joins of mixed groups", 16},
    {"returns to classic groups", 2},
    {"commits of native", 40},
    {"commits of kafka-v1", 20},
    {"commits of kafka-v2", 20},
    {"late transactional requests", 20},
    {"transactional producer ids replaced", 3},
    {"committed records fetched by Kafka consumers", 1'000},
    {"records copied exactly once", 200},
    {"bytes read from the bucket", 10'000},
    {"uploaded segments given up", 100},
    {"jobs finished by workers", 3'000},
    {"jobs finished by Kafka members", 100},
    {"dead letters", 100},
    // Faults of processes and disks.
    {"broker crashes", 60},
    {"leader crashes", 38},
    {"controller crashes", 30},
    {"leaders cut off and crashed", 16},
    {"power cuts", 2},
    {"nodes without power", 120},
    {"processes killed", 70},
    {"clean stops", 2},
    {"pauses", 24},
    {"broker syncs failed", 2},
    {"disks filled", 10},
    {"disks hung", 10},
    {"disks that fail to write", 6},
    {"journals damaged", 3},
    {"lasting faults", 3},
    {"members crashed", 16},
    {"members paused", 10},
    {"outages of the store", 2},
    // Faults of the network.
    {"brokers cut from brokers", 46},
    {"nodes isolated", 26},
    {"splits", 20},
    {"leaders isolated", 4},
    {"one-way cuts", 28},
    {"nodes that cannot receive", 4},
    {"streams broken", 24},
    // Branches of the protocols.
    {"controllers became active", 80},
    {"brokers registered again", 150},
    {"brokers fenced", 160},
    {"brokers unfenced", 260},
    {"controlled shutdowns", 2},
    {"leaders elected", 4'000},
    {"partitions without a leader", 600},
    {"partition leaders", 5'600},
    {"leaderships moved back", 200},
    {"ISRs shrunk", 6'000},
    {"ISRs expanded", 6'000},
    {"truncations", 50},
    {"logs shorter after a restart", 16},
    {"retries answered as duplicates", 500},
    {"coordinators moved", 3'000},
    {"coordinators found elsewhere", 90},
    {"partitions assigned", 28},
    {"compactions", 100},
    {"compactions of offsets", 200},
    {"compacted logs copied again", 3},
    {"tombstones found removed", 1'000},
    {"moves for MOVE_REASON_REPAIR", 140},
    {"moves for MOVE_REASON_DECOMMISSION", 30},
    {"moves for MOVE_REASON_LOAD", 120},
    {"replicas moved to another directory", 30},
};

// Rare events. Each is required only in one batch in which it occurs.
struct Seldom {
  const char* what;
  uint64_t batch;
  uint64_t floor;
};
constexpr Seldom kSeldom[] = {
    {"clock steps", 0, 10},         {"controller writes failed", 0, 6},
    {"followers rebuilt", 1, 2},    {"members lost their partitions", 0, 1},
    {"partitions revoked", 1, 2},   {"log starts moved", 0, 50},
    {"bits rotten", 1, 4},          {"damaged replicas replaced", 1, 2},
    {"flush policy changes", 1, 4}, {"records deleted by offset", 1, 30},
    {"reassignments begun", 1, 10}, {"replicas moved away", 1, 10},
};

std::vector<uint64_t> SeedsOf(uint64_t batch) {
  std::vector<uint64_t> seeds;
  for (uint64_t i = 1; i <= kSeedsPerBatch; ++i) seeds.push_back(batch * kSeedsPerBatch + i);
  // The first batch has few decommissions, so it gets further seeds with the balancer.
  for (uint64_t i = 1; batch == 0 && i <= 20; ++i) {
    const uint64_t seed = kBatches * kSeedsPerBatch + i;
    if (SwarmOf(seed).Has({"balancer"})) seeds.push_back(seed);
  }
  // It also has few followers that must copy a compacted log again, and few removed tombstones.
  if (batch == 0) seeds.insert(seeds.end(), {105, 210, 215});
  // The second batch has few damaged journals, so it gets further seeds with that fault.
  for (uint64_t i = 21; batch == 1 && i <= 50; ++i) {
    const uint64_t seed = kBatches * kSeedsPerBatch + i;
    if (SwarmOf(seed).Has({"damaged_journals"})) seeds.push_back(seed);
  }
  return seeds;
}

TEST_P(ClusterSimulation, LosesNothingAndRecovers) {
  Coverage total;
  const std::vector<uint64_t> seeds = SeedsOf(GetParam());
  for (const uint64_t seed : seeds) {
    const RunResult result = RunSeed({.seed = seed});
    EXPECT_EQ(result.violation, "") << "seed " << seed << "\nreplay: " << ReplayCommand(seed);
    total += result.coverage;
  }
  std::cout << seeds.size() << " seeds: " << total << std::endl;
  for (const auto& [what, floor] : kFloors) EXPECT_GE(total[what], floor) << what;
  for (const auto& [what, batch, floor] : kSeldom) {
    ASSERT_LT(batch, kBatches) << what;
    if (batch != GetParam()) continue;
    EXPECT_GE(total[what], floor) << what;
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, ClusterSimulation, testing::Range<uint64_t>(0, kBatches));

// Each of these seeds has found a bug.
TEST(ClusterRegression, SeedsThatHaveFoundBugs) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  for (const uint64_t seed :
       {1266988293013, 1266988294454, 1266988294688, 1266988294842, 1266988295275, 2876832128414,
        272906590559, 272906591024, 791346452623, 574249416404, 3664246471185}) {
    EXPECT_EQ(RunSeed({.seed = seed, .may_have_bucket = false, .may_have_queue = false}).violation,
              "")
        << seed;
  }
}

// A former leader applies the retention after its successor has uploaded the records. It writes a
// dead letter without contents, and its successor writes a complete one.
TEST(ClusterRegression, AFormerLeaderDeletesUploadedRecords) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  EXPECT_EQ(RunSeed({.seed = 9400037}).violation, "");
}

TEST(ClusterDeterminism, TheSameSeedGivesTheSameRun) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  for (uint64_t seed : {7, 8, 9}) {
    const RunResult first = RunSeed({.seed = seed});
    const RunResult second = RunSeed({.seed = seed});
    EXPECT_EQ(first.trace_hash, second.trace_hash) << "seed " << seed;
    EXPECT_EQ(first.events, second.events) << "seed " << seed;
  }
  EXPECT_NE(RunSeed({.seed = 7}).trace_hash, RunSeed({.seed = 8}).trace_hash);
}

}  // namespace
}  // namespace conclave::cluster_sim
