#ifndef CONCLAVE_CONTROLLER_BUCKET_BUCKET_STATUS_H_
#define CONCLAVE_CONTROLLER_BUCKET_BUCKET_STATUS_H_

#include <vector>

#include "common/data/metadata/image.h"
#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/health.pb.h"
#include "controller/core/health/health.h"

namespace conclave::controller {

// Describes the bucket and its topics, and finds out how far the last flush has come.
v1::GetBucketResponse DescribeBucket(const MetadataImage& image, const BrokerAnswers& brokers);

std::vector<v1::HealthFinding> FindBucketProblems(const MetadataImage& image,
                                                  const BrokerAnswers& brokers);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BUCKET_BUCKET_STATUS_H_
