#ifndef CONCLAVE_CONTROLLER_CORE_HEALTH_LISTENER_HEALTH_H_
#define CONCLAVE_CONTROLLER_CORE_HEALTH_LISTENER_HEALTH_H_

#include <vector>

#include "common/data/metadata/image.h"
#include "conclave/v1/health.pb.h"

namespace conclave::controller {

// Returns a finding for each active broker's listener that is missing or has the wrong protocol.
// The first active broker with a listener of that name defines the expected protocol.
std::vector<v1::HealthFinding> FindListenerProblems(const MetadataImage& image);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_HEALTH_LISTENER_HEALTH_H_
