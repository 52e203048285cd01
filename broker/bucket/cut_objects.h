#ifndef CONCLAVE_BROKER_BUCKET_CUT_OBJECTS_H_
#define CONCLAVE_BROKER_BUCKET_CUT_OBJECTS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/bucket/ownership.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// The objects in the folder cuts/ of a bucket (docs/formats-bucket.md). In all functions, `client`
// must outlive the future.

// Returns the keys of the cuts that owners up to `last` have written, the oldest first.
Future<absl::StatusOr<std::vector<std::string>>> ListCuts(BucketClient& client, OwnerNumber last);

Future<absl::StatusOr<v1::BackupCut>> LoadCut(BucketClient& client, std::string key);

// Stores `cut` as the newest one, and returns its key. Returns POLICY_VIOLATION if a restored
// cluster has claimed the bucket.
Future<absl::StatusOr<std::string>> StoreCut(BucketClient& client, OwnerNumber owner,
                                             v1::BackupCut cut, Random& random);

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_CUT_OBJECTS_H_
