#ifndef CONCLAVE_BROKER_SERVER_TIERS_TIER_LOADER_H_
#define CONCLAVE_BROKER_SERVER_TIERS_TIER_LOADER_H_

#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/tiers/elected_replica.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "conclave/v1/metadata_records.pb.h"

namespace conclave::broker {

// Makes the log of an elected replica continue its tier, after a restore or an unclean election. A
// tiered log starts anew at the end of the tier. A compacted log is downloaded from its backup.
//
// Not thread-safe; use it on the shard's executor. It must outlive its futures.
class TierLoader {
 public:
  explicit TierLoader(const ElectedReplica& elected) : elected_(elected) {}

  // The replica must have no role. After an error, the next call continues a download.
  Future<absl::Status> Load();

 private:
  // Returns an error if the replica has a role, or is truncating.
  absl::StatusOr<const Replica*> Get() const;
  Future<absl::Status> Reset(Offset offset, std::optional<LeaderEpoch> epoch_before,
                             Offset set_aside_from);
  Future<absl::Status> Download(v1::TierPointer pointer);
  // `end` is the end of the backup, which may lack tombstones anywhere.
  Future<absl::Status> Append(Buffer batches, Offset end);

  const ElectedReplica elected_;
  // True if the log has only batches of the backup.
  bool is_downloading_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TIERS_TIER_LOADER_H_
