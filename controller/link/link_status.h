#ifndef CONCLAVE_CONTROLLER_LINK_LINK_STATUS_H_
#define CONCLAVE_CONTROLLER_LINK_LINK_STATUS_H_

#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/link.pb.h"
#include "controller/core/health/health.h"

namespace conclave::controller {

// Returns the status of cluster links, built from the metadata and the reports of the brokers.
// Returns RESOURCE_NOT_FOUND if the request names an unknown link.
absl::StatusOr<v1::GetLinksResponse> DescribeLinks(const MetadataImage& image,
                                                   const BrokerAnswers& brokers,
                                                   const v1::GetLinksRequest& request);

// Returns the findings of all links, for GetHealth.
std::vector<v1::HealthFinding> FindLinkProblems(const MetadataImage& image,
                                                const BrokerAnswers& brokers);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_LINK_LINK_STATUS_H_
