#ifndef CONCLAVE_TESTS_SIMULATION_BUCKET_TIER_SIMULATION_H_
#define CONCLAVE_TESTS_SIMULATION_BUCKET_TIER_SIMULATION_H_

#include <cstdint>
#include <list>
#include <vector>

#include "absl/status/status.h"
#include "broker/bucket/retention.h"
#include "broker/bucket/testing/tier_world.h"
#include "broker/bucket/tier_writer.h"
#include "common/base/executor/future.h"
#include "common/base/types/time.h"
#include "common/data/bucket/tier_commit.h"
#include "common/network/bucket/ownership.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// Simulates the tier of one partition in a bucket that fails. Leaders upload, expire and sweep, and
// go on doing so after they were replaced. Commits are lost, late and repeated. Sometimes a new
// cluster claims the bucket with an old pointer, while the old cluster goes on.
//
// The invariants are:
// - The committed pointer leads to exactly the records of the log.
// - The newest root in the bucket does so, too, and has everything that is committed.
// - A new owner continues with everything that an earlier one has ever committed.
// - After the faults, the tier gets the whole log, and the sweep leaves no unused object.
class TierSimulation {
 public:
  explicit TierSimulation(uint64_t seed) : world_(seed) {}

  // Returns the first violation.
  absl::Status Run();

  int commits() const { return commits_; }
  int restores() const { return static_cast<int>(clusters_.size()) - 1; }

 private:
  // The state of one cluster's controller.
  struct Cluster {
    bucket::Owner owner;
    TierAuthority authority;
    // All committed pointers, the oldest first.
    std::vector<v1::TierPointer> pointers;
    // Earlier owners of the bucket have committed uploads up to this offset, so this cluster must
    // not end below it.
    int64_t promised_end = 0;
  };

  struct Leader {
    TierWriter writer;
    // Each coroutine runs for as long as the leader exists.
    std::list<Future<bool>> work = {};
  };

  Future<bool> Sleep(Duration longest);
  Future<absl::Status> SendCommit(Cluster& cluster, TierCommit commit);
  absl::Status ApplyCommit(Cluster& cluster, const TierCommit& commit);
  Future<bool> KeepWriting(TierWriter& writer);
  Future<bool> KeepSweeping(Cluster& cluster);
  Retention RandomRetention(const v1::TierPointer& pointer);

  void Elect(Cluster& cluster);
  void Restore();
  void InjectFault();
  absl::Status CheckSafety();
  absl::Status CheckRest();

  TierWorld world_;
  // Only the last cluster owns the bucket.
  std::list<Cluster> clusters_;
  std::list<Leader> leaders_;
  bool has_faults_ = true;
  int commits_ = 0;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_TESTS_SIMULATION_BUCKET_TIER_SIMULATION_H_
