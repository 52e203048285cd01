#ifndef CONCLAVE_CONTROLLER_BUCKET_BUCKET_STATUS_H_
#define CONCLAVE_CONTROLLER_BUCKET_BUCKET_STATUS_H_

#include <vector>

#include "common/data/metadata/image.h"
#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/health.pb.h"
#include "controller/core/health/health.h"

namespace conclave::controller {

// Returns the status of the bucket and its topics, with the upload progress of the last requested
// flush.
v1::GetBucketResponse DescribeBucket(const MetadataImage& image, const BrokerAnswers& brokers);

std::vector<v1::HealthFinding> FindBucketProblems(const MetadataImage& image,
                                                  const BrokerAnswers& brokers);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BUCKET_BUCKET_STATUS_H_
