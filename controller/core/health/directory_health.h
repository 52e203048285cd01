#ifndef CONCLAVE_CONTROLLER_CORE_HEALTH_DIRECTORY_HEALTH_H_
#define CONCLAVE_CONTROLLER_CORE_HEALTH_DIRECTORY_HEALTH_H_

#include <vector>

#include "common/data/metadata/image.h"
#include "conclave/v1/health.pb.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// Returns a finding for each directory of the broker that has hung within the last minute.
std::vector<v1::HealthFinding> FindHangingDisks(const Broker& broker,
                                                const ReplicaReports& reports);

// Returns a finding for each directory in the broker's answer that is offline or full, or that
// fails to write.
std::vector<v1::HealthFinding> FindDirectoryProblems(const MetadataImage& image,
                                                     const Broker& broker,
                                                     const v1::DescribeBrokerResponse& answer);

// Returns a finding for each slow directory, and one if an operator has demoted the broker.
std::vector<v1::HealthFinding> FindSlowness(const MetadataImage& image, const Broker& broker,
                                            const ReplicaReports& reports);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_HEALTH_DIRECTORY_HEALTH_H_
