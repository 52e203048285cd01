#ifndef CONCLAVE_CONTROLLER_BUCKET_UNSET_CHECK_H_
#define CONCLAVE_CONTROLLER_BUCKET_UNSET_CHECK_H_

#include "absl/status/status.h"
#include "common/data/metadata/image.h"
#include "controller/core/health/health.h"

namespace conclave::controller {

// Returns POLICY_VIOLATION if the cluster may lose records without its bucket. The answers in
// `brokers` must describe the brokers' logs.
absl::Status CheckUnsetLosesNothing(const MetadataImage& image, const BrokerAnswers& brokers);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BUCKET_UNSET_CHECK_H_
