#ifndef CONCLAVE_CONTROLLER_SETTINGS_SETTING_HEALTH_H_
#define CONCLAVE_CONTROLLER_SETTINGS_SETTING_HEALTH_H_

#include <vector>

#include "common/data/metadata/image.h"
#include "conclave/v1/health.pb.h"

namespace conclave::controller {

// Returns how many more brokers the cluster needs for its default.replication.factor; usually 0.
// Brokers that are down count, but those that are being decommissioned do not.
int MissingBrokersForDefault(const MetadataImage& image);

// Reports settings of the cluster that cannot be met.
std::vector<v1::HealthFinding> FindSettingProblems(const MetadataImage& image);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SETTINGS_SETTING_HEALTH_H_
