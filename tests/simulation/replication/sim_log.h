#ifndef CONCLAVE_TESTS_SIMULATION_REPLICATION_SIM_LOG_H_
#define CONCLAVE_TESTS_SIMULATION_REPLICATION_SIM_LOG_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/replication/follower_replica.h"
#include "broker/replication/leader_replica.h"
#include "common/base/buffer/buffer.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "conclave/internal/replication.pb.h"

namespace conclave::replication_simulation {

struct SimRecord {
  int32_t epoch = 0;
  uint64_t value = 0;

  friend bool operator==(const SimRecord&, const SimRecord&) = default;
};

// The log of a partition in memory. A crash keeps the synced records and a part of the others.
class SimLog : public replication::LeaderLog, public replication::FollowerLog {
 public:
  replication::LogPosition position() const override {
    return {Offset(static_cast<int64_t>(records_.size())), Offset(durable_)};
  }
  LeaderEpoch last_epoch() const override;
  replication::EpochEnd EndOfEpoch(LeaderEpoch epoch) const override;
  // No records are deleted.
  Offset log_start() const override { return Offset(0); }
  // The cluster simulation tests damaged logs.
  bool needs_full_copy() const override { return false; }
  bool counts_unsynced() const override { return true; }
  Offset first_batch() const override { return Offset(0); }
  void BeginReset(Offset, const v1::RememberedProducers&, std::optional<LeaderEpoch>) override;
  void RemoveBefore(Offset) override {}
  // The cluster simulation tests compaction.
  Offset tombstones_removed_below() const override { return Offset(0); }
  absl::Status ExpectRemovedTombstones(Offset) override { return absl::OkStatus(); }
  // Ends at once. The cluster simulation tests truncations that take time.
  void BeginTruncation(Offset end) override;
  absl::Status Append(const Buffer& batches) override;

  void AppendOwn(SimRecord record) { records_.push_back(record); }
  Buffer Read(Offset from, size_t max_records) const;

  // A sync covers the records that the log had when it began, unless the log was truncated
  // meanwhile.
  struct Sync {
    int64_t end = 0;
    uint64_t cuts = 0;
  };
  Sync BeginSync() const { return {static_cast<int64_t>(records_.size()), cuts_}; }
  void EndSync(const Sync& sync);

  // Returns true if records were lost.
  bool Crash(Random& random);

  const std::vector<SimRecord>& records() const { return records_; }
  uint64_t cuts() const { return cuts_; }

 private:
  std::vector<SimRecord> records_;
  int64_t durable_ = 0;
  uint64_t cuts_ = 0;
};

}  // namespace conclave::replication_simulation

#endif  // CONCLAVE_TESTS_SIMULATION_REPLICATION_SIM_LOG_H_
