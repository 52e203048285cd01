#ifndef CONCLAVE_CONTROLLER_CORE_HEALTH_STOP_CHECK_H_
#define CONCLAVE_CONTROLLER_CORE_HEALTH_STOP_CHECK_H_

#include <set>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/health.pb.h"

namespace conclave::controller {

// Finds the partitions that would be offline or below min.insync.replicas if `broker` was stopped.
// Brokers that are already stopping, and those in `away`, which do not work, do not count as
// in-sync replicas. Returns BROKER_ID_NOT_REGISTERED if there is no such broker.
absl::StatusOr<std::vector<v1::HealthFinding>> FindObstaclesToStop(const MetadataImage& image,
                                                                   BrokerId broker,
                                                                   const std::set<BrokerId>& away);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_HEALTH_STOP_CHECK_H_
