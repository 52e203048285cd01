#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_PROBE_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_PROBE_H_

#include <string>

#include "absl/status/status.h"
#include "common/base/executor/future.h"
#include "common/network/bucket/bucket_client.h"

namespace conclave::bucket {

// A cluster tests a bucket with these functions before it relies on it. One node writes a test
// object (the probe), a second node reads it, and the first node removes it. `name` identifies the
// probe, and must be a valid key that has not been used before. `client` must outlive the futures.

// Writes the probe, and checks that the store refuses to overwrite it with a conditional put.
Future<absl::Status> WriteProbe(BucketClient& client, std::string name);
// Checks that the probe is listed, and that it can be read as a whole and in part.
Future<absl::Status> ReadProbe(BucketClient& client, std::string name);
// Deletes the probe, and checks that it is gone.
Future<absl::Status> RemoveProbe(BucketClient& client, std::string name);

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_PROBE_H_
