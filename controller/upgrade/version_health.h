#ifndef CONCLAVE_CONTROLLER_UPGRADE_VERSION_HEALTH_H_
#define CONCLAVE_CONTROLLER_UPGRADE_VERSION_HEALTH_H_

#include <vector>

#include "common/data/metadata/image.h"
#include "conclave/v1/health.pb.h"
#include "controller/upgrade/node_versions.h"

namespace conclave::controller {

// Returns warnings about nodes with different versions, and about an upgrade that is not finished.
std::vector<v1::HealthFinding> FindVersionProblems(const MetadataImage& image,
                                                   const std::vector<NodeVersion>& nodes);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_UPGRADE_VERSION_HEALTH_H_
