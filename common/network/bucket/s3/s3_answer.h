#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_S3_S3_ANSWER_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_S3_S3_ANSWER_H_

#include <string>

#include "absl/status/statusor.h"
#include "common/network/bucket/bucket.h"
#include "common/network/http_client/http_client.h"

namespace conclave::bucket {

// Returns the result of `request` from the answer of an S3-compatible store. The message of an
// error has only the reason and the remedy; the caller adds the request. `prefix` is that of the
// S3Address. The function accepts arbitrary bytes in the answer.
absl::StatusOr<BucketResponse> ReadS3Answer(const BucketRequest& request, const std::string& prefix,
                                            HttpAnswer answer);

// Returns true if the answer is an error that refreshed credentials may fix.
bool BlamesCredentials(const HttpAnswer& answer);

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_S3_S3_ANSWER_H_
