#ifndef CONCLAVE_BROKER_SERVER_BUCKET_TIER_VERIFICATION_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_TIER_VERIFICATION_H_

#include "absl/status/statusor.h"
#include "broker/server/bucket/bucket_client_set.h"
#include "common/base/executor/future.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/bucket.pb.h"

namespace conclave::broker {

// Downloads and checks the uploaded records of the partitions in `image`. `session` must outlive
// the future. Pass a newly opened BucketClientSet, because cached records would hide damaged
// objects.
Future<absl::StatusOr<v1::VerifyBucketResponse>> VerifyTiers(
    MetadataImage image, absl::StatusOr<BucketClientSet*> session, v1::VerifyBucketRequest request);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_TIER_VERIFICATION_H_
