#ifndef CONCLAVE_CONTROLLER_SECURITY_SECURITY_HEALTH_H_
#define CONCLAVE_CONTROLLER_SECURITY_SECURITY_HEALTH_H_

#include <vector>

#include "common/data/metadata/security_metadata.h"
#include "conclave/v1/health.pb.h"
#include "controller/core/health/health.h"
#include "controller/core/health/quorum_health.h"

namespace conclave::controller {

// Finds the nodes that are insecure, whose certificates expire soon, or that cannot use a file.
std::vector<v1::HealthFinding> FindSecurityProblems(const SecurityMetadata& security,
                                                    const BrokerAnswers& brokers,
                                                    const ControllerAnswers& controllers);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SECURITY_SECURITY_HEALTH_H_
