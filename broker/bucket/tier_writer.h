#ifndef CONCLAVE_BROKER_BUCKET_TIER_WRITER_H_
#define CONCLAVE_BROKER_BUCKET_TIER_WRITER_H_

#include <google/protobuf/message.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/bucket/format/object_name.h"
#include "broker/bucket/manifest_edit.h"
#include "broker/bucket/object_part_cache.h"
#include "broker/bucket/retention.h"
#include "broker/log/derived/aborted_transactions.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/bucket/tier_commit.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/partition.h"
#include "common/network/bucket/bucket_client.h"
#include "conclave/internal/replication.pb.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// Lets a partition's leader change its tier, the part of the log that is in the bucket
// (docs/decisions/0079-records-in-a-bucket.md). Each change uploads new objects, and then asks the
// controller to commit a new pointer. The writer deletes nothing; see GarbageSweep.
//
// Create at most one writer for each TierAuthority of a partition. This class cannot check that:
// with two writers, a restore may choose a root whose objects were swept. Take the authority and
// the pointer from the same state of the metadata. Only one call may run at a time. A change fails
// with POLICY_VIOLATION if a restored cluster has claimed the bucket. Destroying the future of a
// call has the same effect as an error.
//
// Not thread-safe; use it on the executor of its client. It must outlive its futures.
class TierWriter {
 public:
  struct Options {
    PartitionId partition;
    TierAuthority authority;
    FeatureLevel feature_level = kTierLevel;
    size_t chunk_bytes = size_t{1} << 20;
    int page_extents = 64;
  };

  // The references must outlive the writer.
  struct Environment {
    bucket::BucketClient& client;
    // The cache for the manifest. Do not pass the readers' cache, or uploads would wait for
    // readers.
    ObjectPartCache& cache;
    // Sends a commit to the controller. The future must become ready within a limited time.
    std::function<Future<absl::Status>(TierCommit)> commit;
    Random random;
  };

  struct Upload {
    // The batches to upload, and their aborted transactions. RecordsObject::Describe() has the
    // requirements.
    Buffer batches;
    log::AbortedTransactions aborted;
    // The state of the producers at the end of the batches.
    v1::RememberedProducers producers;
  };

  TierWriter(Options options, Environment environment, v1::TierPointer committed)
      : options_(options), environment_(std::move(environment)), pointer_(std::move(committed)) {}

  void SetFeatureLevel(FeatureLevel level) { options_.feature_level = level; }

  // Returns the last manifest pointer that the controller is known to have committed.
  const v1::TierPointer& pointer() const { return pointer_; }

  // Returns true if the writer can change the tier. If not, Append() and all other changes return
  // NOT_READY until Prepare() succeeds.
  bool IsPrepared() const { return knows_bucket_ && !unconfirmed_; }
  // Returns true if Prepare() must resend a commit whose outcome is unknown. Resending needs only
  // the controller, not the bucket.
  bool HasUnconfirmedCommit() const { return unconfirmed_.has_value(); }

  // Makes the writer ready for changes. Call it before a change if IsPrepared() is false. It may
  // change pointer():
  // - It repeats a commit whose result is not known.
  // - If the pointer comes from an earlier owner, it adopts the newest root in the bucket. If that
  //   root is lost or damaged, and `may_lack_root` is set, it continues the pointer instead. The
  //   caller must then have all later records on disk, and must rebuild the manifest.
  // - Otherwise it returns POLICY_VIOLATION if the bucket has commits that the metadata lacks.
  Future<absl::Status> Prepare(bool may_lack_root = false);

  // Sets the offset at which uploads begin, for a log that does not start at 0. Returns
  // INVALID_REQUEST if the partition already has records in the bucket.
  Future<absl::Status> StartAt(Offset offset);
  // Uploads batches, which must directly follow the last record in the bucket.
  Future<absl::Status> Append(Upload upload);
  // Permanently removes the records that exceed the retention limits, if there are any.
  Future<absl::Status> Expire(Retention retention);
  // Marks the partition's records in the bucket as a backup, which means that all replicas also
  // have them on disk. BeginReplacement() may then replace these records.
  Future<absl::Status> TurnIntoBackup();

  // BeginReplacement(), AddToReplacement() and FinishReplacement() replace all of the partition's
  // records in the bucket (its tier) with one commit. The tier must be a backup, or have no
  // records. The new tier begins at `start`. Any other change abandons the replacement, and so does
  // an error.
  absl::Status BeginReplacement(Offset start, bool is_backup, Offset clean_end = Offset());
  // Like BeginReplacement(), for any tier whose manifest is lost or damaged. The controller refuses
  // a replacement that ends earlier than the present tier.
  void BeginRebuild(Offset start);
  // Adds the existing objects up to `end` to the replacement, and downloads them for that. Returns
  // the new end of the replacement.
  Future<absl::StatusOr<Offset>> Salvage(Offset end);
  Future<absl::Status> AddToReplacement(Upload upload);
  Future<absl::Status> FinishReplacement();

 private:
  absl::Status CheckPrepared() const;
  Future<absl::Status> CompareWithBucket();
  Future<absl::Status> AdoptNewestRoot();
  Future<absl::Status> AdoptOwnPointer();
  ObjectName NewName(ObjectKind kind, int64_t first_offset, int64_t generation);
  // Uploads an object that has `prefix` and then `message` with a checksum. Returns the message's
  // range.
  Future<absl::StatusOr<v1::TierRange>> Store(ObjectName name, Buffer prefix,
                                              const google::protobuf::Message& message);
  // Uploads the batches, and returns the manifest `root` with the new object added.
  Future<absl::StatusOr<v1::TierRoot>> Extend(v1::TierRoot root, Upload upload);
  // Returns the manifest `root` without its expired objects.
  Future<absl::StatusOr<v1::TierRoot>> Shorten(v1::TierRoot root, Retention retention);
  absl::StatusOr<v1::TierRoot> TakeReplacement();
  Future<absl::Status> StoreFullPages(ManifestEdit& edit);
  Future<absl::Status> Publish(v1::TierRoot root, int64_t generation);
  // Notes in `all` that this owner continues the partition at `offset`, unless it has done so
  // before.
  void AddHandover(int64_t offset, google::protobuf::RepeatedPtrField<v1::TierHandover>& all) const;
  Future<absl::Status> Confirm();

  Options options_;
  Environment environment_;
  v1::TierPointer pointer_;
  // True after Prepare() has compared the committed manifest pointer with the manifest roots in the
  // bucket.
  bool knows_bucket_ = false;
  // A commit that was sent to the controller, and whose outcome is unknown. Meanwhile the writer
  // uploads no other manifest root, so the newest root in the bucket is always built on the
  // committed root.
  std::optional<TierCommit> unconfirmed_;
  // The new manifest root between BeginReplacement() and FinishReplacement(). The names of its
  // objects have the generation of the next commit.
  std::optional<v1::TierRoot> replacement_;
  uint64_t objects_ = 0;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_TIER_WRITER_H_
