#ifndef CONCLAVE_CONTROLLER_CORE_HEALTH_LISTENER_HEALTH_H_
#define CONCLAVE_CONTROLLER_CORE_HEALTH_LISTENER_HEALTH_H_

#include <vector>

#include "common/data/metadata/image.h"
#include "conclave/v1/health.pb.h"

namespace conclave::controller {

// Returns a finding for each listener that an active broker lacks, or has with another protocol,
// compared with the first active broker that has a listener with that name.
std::vector<v1::HealthFinding> FindListenerProblems(const MetadataImage& image);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_HEALTH_LISTENER_HEALTH_H_
