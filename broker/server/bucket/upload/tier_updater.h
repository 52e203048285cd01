#ifndef CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_TIER_UPDATER_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_TIER_UPDATER_H_

#include <cstddef>
#include <cstdint>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/bucket/retention.h"
#include "broker/bucket/tier_writer.h"
#include "broker/server/bucket/tier_writer_registry.h"
#include "broker/server/bucket/upload/tier_plan.h"
#include "broker/server/bucket/upload/upload_context.h"
#include "common/base/executor/future.h"
#include "common/base/types/deletion_reason.h"
#include "common/base/types/ids.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave::broker {

// Changes a partition's records in the bucket (its tier) for the leader. It reads the log on the
// shard, and lets the bucket's executor upload and commit.
//
// Each method returns the committed version of the tier. It changes nothing if the tier has a newer
// version than `pointer`. Not thread-safe; use it on the shard's executor. It must outlive its
// futures, and only one may run at a time.
class TierUpdater {
 public:
  using Result = absl::StatusOr<int64_t>;

  // Each uploaded object contains at most `object_bytes`, but at least one batch.
  TierUpdater(const UploadContext& context, v1::TierPointer pointer, size_t object_bytes)
      : context_(context), pointer_(std::move(pointer)), object_bytes_(object_bytes) {}

  // Finds the newest version of the tier in the bucket, and makes it the current version; see
  // PartitionTier::is_outdated. For `may_lack_root`, see TierWriter::Prepare().
  Future<Result> Adopt(bool may_lack_root);
  // Finds out whether the controller has committed an upload whose response was lost.
  Future<Result> Confirm();
  // Executes `step`, such as an upload. `log` is the state of the log for which the step was
  // planned.
  Future<Result> Run(TierStep step, LocalLogState log);

  // Returns the offset that a backup must reach to contain all keys. Compaction may have removed
  // records before Run() read them; the newer records of those keys are below this offset.
  Offset compacted_end() const { return compacted_end_; }

  // Returns true if the change has written the whole tier anew, so that its old objects are
  // garbage.
  bool has_replaced() const { return has_replaced_; }

 private:
  struct Object {
    bucket::TierWriter::Upload upload;
    Offset end;
  };

  Future<Result> Change(TierWriterRegistry::Work work);
  Future<Result> Upload(Offset end);
  Future<Result> Expire(bucket::Retention retention, DeletionReason reason);
  Future<Result> Replace(Offset start, Offset end, bool is_backup);
  Future<Result> Rebuild(LocalLogState log);
  Future<Result> AddToReplacement(bucket::TierWriter::Upload upload);
  // Reads from the local log the batches for the next object to upload.
  Future<absl::StatusOr<Object>> ReadObject(Offset from, Offset limit);

  const UploadContext& context_;
  const v1::TierPointer pointer_;
  const size_t object_bytes_;
  Offset compacted_end_;
  bool has_replaced_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_TIER_UPDATER_H_
