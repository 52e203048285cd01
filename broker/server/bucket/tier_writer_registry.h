#ifndef CONCLAVE_BROKER_SERVER_BUCKET_TIER_WRITER_REGISTRY_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_TIER_WRITER_REGISTRY_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/bucket/garbage_sweep.h"
#include "broker/bucket/tier_writer.h"
#include "broker/server/bucket/bucket_client_set.h"
#include "broker/server/bucket/bucket_reporter.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "common/data/bucket/tier_commit.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/network/bucket/ownership.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"

namespace conclave::broker {

// Owns a TierWriter for each partition that this broker leads in one bucket. A writer exists while
// its TierAuthority (bucket owner, leader epoch and broker epoch) is current, even if the replica
// is replaced. So two writers never use the same TierAuthority.
//
// Not thread-safe; use it on the bucket's executor. The references must outlive it, and it must
// outlive its futures. Do not destroy a future of Change() early.
class TierWriterRegistry {
 public:
  using Work = absl::AnyInvocable<Future<absl::Status>(bucket::TierWriter&)>;

  // `image` is the current metadata.
  TierWriterRegistry(const MetadataImage& image, BucketClientSet& session, BucketReporter& reports,
                     Random random)
      : image_(image),
        bucket_id_(image.bucket().record().id()),
        session_(session),
        reports_(reports),
        random_(random) {}

  // Runs `work` to modify the partition's data in the bucket. Skips `work` if the version of that
  // data is no longer `generation`. Returns the committed version. Returns FENCED_LEADER_EPOCH if
  // `authority` is outdated. For `may_lack_root`, see TierWriter::Prepare().
  Future<absl::StatusOr<int64_t>> Change(PartitionId id, TierAuthority authority,
                                         int64_t generation, Work work, bool may_lack_root = false);
  // Finds out whether the controller has committed an upload whose response was lost. Returns the
  // committed version of the partition's manifest. It does not use the bucket.
  Future<absl::StatusOr<int64_t>> Confirm(PartitionId id, TierAuthority authority);
  // Deletes the partition's unreferenced objects from the bucket. `pointer` must name a committed
  // manifest.
  Future<absl::Status> SweepPartition(PartitionId id, v1::TierPointer pointer,
                                      bucket::GarbageSweep::Scope scope);

  // Stores a note in the bucket if a read has failed in a way that no listing shows. Without the
  // note,
  // the bucket would soon count as complete again, and the disks would delete the last copy.
  Future<bool> NoteFailedRead(PartitionId id, absl::Status error);

  // Removes the writers whose bucket owner, leader epoch or broker epoch is outdated.
  void Prune();

 private:
  struct Entry {
    TierAuthority authority;
    bucket::TierWriter writer;
    bool is_busy = false;
  };

  bool IsCurrent(const PartitionId& id, const TierAuthority& authority) const;
  std::shared_ptr<Entry> EntryOf(const PartitionId& id, const TierAuthority& authority);
  Future<absl::Status> Run(Entry& entry, int64_t generation, Work& work, bool may_lack_root);

  const MetadataImage& image_;
  const uint64_t bucket_id_;
  BucketClientSet& session_;
  BucketReporter& reports_;
  Random random_;
  std::map<PartitionId, std::shared_ptr<Entry>> entries_;
  // The partitions with a recent note, and the time at which each may get another one.
  std::map<PartitionId, MonotonicTime> noted_;
  // The ownership epoch that this broker has found in the bucket. The broker uploads nothing before
  // it has checked this number, because a different bucket may be mounted at the same path.
  int32_t checked_owner_ = 0;
};

// Returns the identity under which this cluster owns its bucket, with the ownership epoch from
// BucketOwnerOf().
bucket::Owner OwnerIn(const MetadataImage& image);

// Asks the controller to set v1::BucketRecord.is_incomplete, which needs the feature level
// kCutLevel. To clear the mark, pass the `bucket` from the time when the check began: the
// controller keeps the mark if a broker has reported a loss since. `reports` must outlive the
// future.
Future<absl::Status> SetIncomplete(const v1::BucketRecord& bucket, BucketReporter& reports,
                                   bool is_incomplete);

// Logs `error`, and asks the controller to mark the bucket as incomplete. If `manifest` is given,
// the controller does that only while this manifest is current. Does nothing while the bucket has
// the mark, so use it for work that is repeated after an error. The references must outlive the
// future.
Future<absl::Status> ReportLoss(const MetadataImage& image, BucketReporter& reports,
                                absl::Status error, std::optional<v1::TierRecord> manifest);

// Returns true if the error may mean that objects are gone, or the whole bucket.
bool SuggestsLoss(const absl::Status& error);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_TIER_WRITER_REGISTRY_H_
