#ifndef CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_LOG_FROM_TIER_LOADER_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_LOG_FROM_TIER_LOADER_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/bucket/upload/upload_context.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave::broker {

// Aligns the local log of an elected replica with its tier in the bucket, after a restore or an
// unclean election. A tiered log restarts empty at the end of the tier. A compacted log is
// downloaded from its backup.
//
// Not thread-safe; use it on the shard's executor. It must outlive its futures.
class LogFromTierLoader {
 public:
  explicit LogFromTierLoader(const UploadContext& context) : context_(context) {}

  // Aligns the local log with the records in the bucket. The replica must be neither leader nor
  // follower yet. After an error, the next call resumes an interrupted download.
  Future<absl::Status> Load();

 private:
  // Returns the replica to load; an error if it is leading, following or truncating.
  absl::StatusOr<const Replica*> Get() const;
  Future<absl::Status> Reset(Offset offset, std::optional<LeaderEpoch> epoch_before,
                             Offset set_aside_from, v1::RememberedProducers producers = {});
  // Returns the producers at the end of the tier. It does not wait long for a store that fails,
  // because the partition has no leader meanwhile.
  Future<v1::RememberedProducers> ReadProducers(std::string name, v1::TierPointer pointer);
  Future<absl::Status> Download(v1::TierPointer pointer);
  // Appends downloaded batches. `end` is the end offset of the backup; compaction may have removed
  // any tombstone below it.
  Future<absl::Status> Append(Buffer batches, Offset end);

  const UploadContext& context_;
  // True if a download has begun, so that the local log contains only batches from the backup.
  bool is_downloading_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_LOG_FROM_TIER_LOADER_H_
