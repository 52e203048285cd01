#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_TESTING_BUCKET_CONTRACT_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_TESTING_BUCKET_CONTRACT_H_

#include <functional>

#include "absl/status/statusor.h"
#include "common/network/bucket/bucket.h"

namespace conclave::bucket {

using BlockingSend = std::function<absl::StatusOr<BucketResponse>(BucketRequest)>;

// Returns a function that sends a request and waits for it. The bucket must have its own threads.
BlockingSend WaitingFor(Bucket& bucket);

// Checks with GoogleTest that a bucket behaves as bucket.h says. The bucket must have no objects
// in the folder contract/, and has none afterwards. The check lists `many_objects` objects.
void ExpectBucketContract(const BlockingSend& send, int many_objects);

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_TESTING_BUCKET_CONTRACT_H_
