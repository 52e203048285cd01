#ifndef CONCLAVE_BROKER_TIER_TIER_WRITER_H_
#define CONCLAVE_BROKER_TIER_TIER_WRITER_H_

#include <google/protobuf/message.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/derived/aborted_transactions.h"
#include "broker/tier/format/object_name.h"
#include "broker/tier/manifest_edit.h"
#include "broker/tier/part_cache.h"
#include "broker/tier/retention.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/partition.h"
#include "common/data/tier/tier_commit.h"
#include "common/network/bucket/bucket_client.h"
#include "conclave/v1/replication.pb.h"
#include "conclave/v1/tier_records.pb.h"

namespace conclave::tier {

// Changes the tier of one partition for its leader (docs/decisions/0079-records-in-a-bucket.md).
// Each change uploads new objects, and then asks the controller to commit a new pointer. The writer
// deletes nothing; see Sweep.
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
    // Do not pass the readers' cache, or uploads would wait for readers.
    PartCache& cache;
    // Sends a commit to the controller. The future must become ready within a limited time.
    std::function<Future<absl::Status>(TierCommit)> commit;
    Random random;
  };

  struct Upload {
    // See RecordsObject::Describe() for these two.
    Buffer batches;
    log::AbortedTransactions aborted;
    // The state of the producers at the end of the batches.
    v1::RememberedProducers producers;
  };

  TierWriter(Options options, Environment environment, v1::TierPointer committed)
      : options_(options), environment_(std::move(environment)), pointer_(std::move(committed)) {}

  // The last pointer that is known to be committed.
  const v1::TierPointer& pointer() const { return pointer_; }

  // Returns true if the methods below Prepare() may change the tier. Otherwise they return
  // NOT_READY.
  bool IsPrepared() const { return knows_bucket_ && !unconfirmed_; }
  // Returns true if Prepare() must repeat a commit. That needs no bucket.
  bool HasUnconfirmedCommit() const { return unconfirmed_.has_value(); }

  // Call this when there is work and IsPrepared() is false. It may change pointer():
  // - It repeats a commit whose result is not known.
  // - If the pointer comes from an earlier owner, it continues the newest root in the bucket.
  // - Otherwise it returns POLICY_VIOLATION if the bucket has commits that the metadata lacks.
  Future<absl::Status> Prepare();

  // Lets a tier without records begin at `offset`, for a log that does not start at 0. Returns
  // INVALID_REQUEST if the tier has records.
  Future<absl::Status> StartAt(Offset offset);
  // Adds batches that begin at the end of the tier.
  Future<absl::Status> Append(Upload upload);
  // Removes records from the partition for good. Does nothing unless the retention is due.
  Future<absl::Status> Expire(Retention retention);
  // Declares that the disks of all replicas have the records of the tier, so that it may be
  // replaced.
  Future<absl::Status> TurnIntoBackup();

  // These three methods replace all records of the tier with one commit. The tier must be a backup,
  // or have no records. The new one begins at `start`. Any other change abandons the replacement,
  // and so does an error.
  absl::Status BeginReplacement(Offset start, bool is_backup);
  Future<absl::Status> AddToReplacement(Upload upload);
  Future<absl::Status> FinishReplacement();

 private:
  absl::Status CheckPrepared() const;
  Future<absl::Status> CompareWithBucket();
  Future<absl::Status> AdoptNewestRoot();
  ObjectName NewName(ObjectKind kind, int64_t first_offset, int64_t generation);
  // Uploads an object that has `prefix` and then the sealed message. Returns the message's range.
  Future<absl::StatusOr<v1::TierRange>> Store(ObjectName name, Buffer prefix,
                                              const google::protobuf::Message& message);
  // Uploads the batches, and returns `root` with them.
  Future<absl::StatusOr<v1::TierRoot>> Extend(v1::TierRoot root, Upload upload);
  absl::StatusOr<v1::TierRoot> TakeReplacement();
  Future<absl::Status> StoreFullPages(ManifestEdit& edit);
  Future<absl::Status> Publish(const v1::TierRoot& root, int64_t generation);
  Future<absl::Status> Confirm();

  const Options options_;
  Environment environment_;
  v1::TierPointer pointer_;
  // True after Prepare() has compared the pointer with the roots in the bucket.
  bool knows_bucket_ = false;
  // A commit that the controller may have accepted. Until that is known, the writer stores no other
  // root. So the newest root in the bucket always continues the committed one.
  std::optional<TierCommit> unconfirmed_;
  // The root of an unfinished replacement. Its objects are for the next generation.
  std::optional<v1::TierRoot> replacement_;
  uint64_t objects_ = 0;
};

}  // namespace conclave::tier

#endif  // CONCLAVE_BROKER_TIER_TIER_WRITER_H_
