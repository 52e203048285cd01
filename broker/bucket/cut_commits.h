#ifndef CONCLAVE_BROKER_BUCKET_CUT_COMMITS_H_
#define CONCLAVE_BROKER_BUCKET_CUT_COMMITS_H_

#include <set>

#include "absl/status/statusor.h"
#include "broker/bucket/manifest.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/network/bucket/bucket_client.h"

namespace conclave::bucket {

// Returns the producers of the committed transactions whose records are in the bucket, but whose
// commit markers are not uploaded yet.
//
// The root of the manifest lists them. If the root is lost or damaged, this function downloads the
// records from the offset `from` on, and finds the transactions that have records there. It returns
// an error if it can read neither. `client` and the cache of `manifest` must outlive the future.
Future<absl::StatusOr<std::set<ProducerId>>> FindCutCommits(BucketClient& client, Manifest manifest,
                                                            Offset from);

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_CUT_COMMITS_H_
