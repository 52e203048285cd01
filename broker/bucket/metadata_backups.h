#ifndef CONCLAVE_BROKER_BUCKET_METADATA_BACKUPS_H_
#define CONCLAVE_BROKER_BUCKET_METADATA_BACKUPS_H_

#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/bucket/ownership.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// The backups of the metadata in the folder metadata/ of a bucket (docs/formats-bucket.md). In all
// functions, `client` must outlive the future.

// Stores `backup`, which describes the metadata at `index`, and deletes all but the three newest
// backups. Any broker may do this at any time, because the object names, not the upload times,
// decide which backup is the newest. Returns POLICY_VIOLATION if a restored cluster has claimed the
// bucket. A cluster that claims it after a successful call finds this backup or a newer one.
Future<absl::Status> StoreMetadataBackup(bucket::BucketClient& client, bucket::Owner owner,
                                         LogIndex index, v1::MetadataBackup backup, Random& random);

// Returns the newest backup; nullopt if there is none. Returns an error if that backup is
// unreadable. There is no fallback to an older backup, which could lack topics.
Future<absl::StatusOr<std::optional<v1::MetadataBackup>>> LoadMetadataBackup(
    bucket::BucketClient& client);

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_METADATA_BACKUPS_H_
