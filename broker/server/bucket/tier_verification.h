#ifndef CONCLAVE_BROKER_SERVER_BUCKET_TIER_VERIFICATION_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_TIER_VERIFICATION_H_

#include <optional>
#include <set>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/server/bucket/bucket_client_set.h"
#include "broker/server/bucket/metadata_barrier.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/network/bucket/bucket_client.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/bucket.pb.h"

namespace conclave::broker {

// In all functions, the references must outlive the future. Pass a newly opened BucketClientSet,
// because cached records would hide damaged objects.

// Downloads and checks everything that a restore needs. Adds the partitions with missing or damaged
// objects to `damaged`. `current` is the metadata that `barrier` waits for. Fails with NOT_READY if
// an object is missing, and the broker cannot confirm that the cluster still needs it.
Future<absl::StatusOr<v1::VerifyBucketResponse>> VerifyTiers(const MetadataImage& current,
                                                             const MetadataBarrier& barrier,
                                                             BucketClientSet& session,
                                                             v1::VerifyBucketRequest request,
                                                             std::set<PartitionId>& damaged);

struct ObjectCheck {
  absl::Status status;
  // The manifest for which the check has failed; nullopt if it has failed for several in a row.
  std::optional<v1::TierRecord> manifest;
};

// Fails if the bucket lacks an object that a manifest names. It downloads no records. `image` is
// the current metadata.
Future<ObjectCheck> CheckAllObjectsExist(const MetadataImage& image, BucketClientSet& session);

// A listing does not show damage within an object, so the bucket keeps a note for such a partition.
Future<absl::Status> StoreDamageNote(bucket::BucketClient& client, PartitionId id);
// Downloads the records of each partition with a note, and deletes the note if they are correct.
Future<absl::Status> CheckDamageIsRepaired(const MetadataImage& image, BucketClientSet& session);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_TIER_VERIFICATION_H_
