#ifndef CONCLAVE_BROKER_SERVER_TIERS_TIER_CHANGES_H_
#define CONCLAVE_BROKER_SERVER_TIERS_TIER_CHANGES_H_

#include <cstddef>
#include <cstdint>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/log/log_reader.h"
#include "broker/server/bucket/tier_writers.h"
#include "broker/server/tiers/elected_replica.h"
#include "broker/server/tiers/tier_plan.h"
#include "broker/tier/tier_writer.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "conclave/v1/metadata_records.pb.h"

namespace conclave::broker {

// Carries out the changes of a tier for its leader. It reads the log on the shard, and lets the
// bucket's executor upload and commit.
//
// Each method returns the generation that is committed afterwards. It changes nothing if the tier
// has moved on since `pointer`. Not thread-safe; use it on the shard's executor. It must outlive
// its futures, and only one may run at a time.
class TierChanges {
 public:
  using Result = absl::StatusOr<int64_t>;

  // One object gets at most `object_bytes`, but at least one batch.
  TierChanges(const ElectedReplica& leader, v1::TierPointer pointer, size_t object_bytes)
      : leader_(leader), pointer_(std::move(pointer)), object_bytes_(object_bytes) {}

  // Continues the newest tier in the bucket; see PartitionTier::is_outdated.
  Future<Result> Adopt();
  // See TierWriters::Confirm().
  Future<Result> Confirm();
  // `log` is the state of the log for which the step was planned.
  Future<Result> Run(TierStep step, LogFacts log);

  // Compaction may have removed records that Run() would have read, because newer records below
  // this offset replace them. A backup has all keys only if it reaches this offset.
  Offset compacted_end() const { return compacted_end_; }

 private:
  struct Object {
    tier::TierWriter::Upload upload;
    Offset end;
  };

  Future<Result> Change(TierWriters::Work work);
  Future<Result> Upload(Offset end);
  Future<Result> Expire(tier::Retention retention, DeletionReason reason);
  Future<Result> Replace(Offset start, Offset end, bool is_backup);
  // Reads the batches of one object.
  Future<absl::StatusOr<Object>> ReadObject(Offset from, Offset limit);
  Future<absl::StatusOr<log::LogRead>> ReadBatches(Offset from, size_t max_bytes, Offset limit);

  const ElectedReplica leader_;
  const v1::TierPointer pointer_;
  const size_t object_bytes_;
  Offset compacted_end_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TIERS_TIER_CHANGES_H_
