#ifndef CONCLAVE_BROKER_SERVER_BUCKET_TIER_WRITERS_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_TIER_WRITERS_H_

#include <cstdint>
#include <map>
#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/server/bucket/bucket_reports.h"
#include "broker/server/bucket/bucket_session.h"
#include "broker/tier/sweep.h"
#include "broker/tier/tier_writer.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/data/tier/tier_commit.h"
#include "common/network/bucket/ownership.h"
#include "conclave/v1/metadata_records.pb.h"

namespace conclave::broker {

// Owns the TierWriters of all partitions that a broker leads in one bucket. A writer exists for as
// long as the metadata gives its authority, whatever happens to the replica. So no authority ever
// has two writers.
//
// Not thread-safe; use it on the bucket's executor. The references must outlive it, and it must
// outlive its futures. Do not destroy a future of Change() early.
class TierWriters {
 public:
  using Work = absl::AnyInvocable<Future<absl::Status>(tier::TierWriter&)>;

  // `image` is the present metadata.
  TierWriters(const MetadataImage& image, BucketSession& session, BucketReports& reports,
              Random random)
      : image_(image),
        bucket_id_(image.bucket().record().id()),
        session_(session),
        reports_(reports),
        random_(random) {}

  // Prepares the partition's writer, and runs `work` if the tier then has the generation with which
  // the caller has planned. Returns the generation that is committed afterwards. Returns
  // FENCED_LEADER_EPOCH if `authority` has ended.
  Future<absl::StatusOr<int64_t>> Change(PartitionId id, TierAuthority authority,
                                         int64_t generation, Work work);
  // Finds out the result of a commit whose answer was lost, and returns the committed generation.
  // It does not use the bucket.
  Future<absl::StatusOr<int64_t>> Confirm(PartitionId id, TierAuthority authority);
  // See Sweep::SweepPartition().
  Future<absl::Status> SweepPartition(PartitionId id, v1::TierPointer pointer,
                                      tier::Sweep::Scope scope);

  // Removes the writers whose authority has ended.
  void Prune();

 private:
  struct Entry {
    TierAuthority authority;
    tier::TierWriter writer;
    bool is_busy = false;
  };

  bool IsCurrent(const PartitionId& id, const TierAuthority& authority) const;
  std::shared_ptr<Entry> EntryOf(const PartitionId& id, const TierAuthority& authority);
  Future<absl::Status> Run(Entry& entry, int64_t generation, Work& work);

  const MetadataImage& image_;
  const uint64_t bucket_id_;
  BucketSession& session_;
  BucketReports& reports_;
  Random random_;
  std::map<PartitionId, std::shared_ptr<Entry>> entries_;
  // The owner number that this broker has found in the bucket. Another bucket may be mounted at the
  // same path, so the broker uploads nothing before that.
  int32_t checked_owner_ = 0;
};

// Returns the cluster as the owner of its bucket. The number is that of BucketOwnerOf().
bucket::Owner OwnerIn(const MetadataImage& image);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_TIER_WRITERS_H_
