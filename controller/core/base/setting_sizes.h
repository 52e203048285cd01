#ifndef CONCLAVE_CONTROLLER_CORE_BASE_SETTING_SIZES_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_SETTING_SIZES_H_

#include <cstddef>

#include "absl/status/status.h"
#include "common/data/config/topic_config.h"

namespace conclave::controller {

// Returns INVALID_CONFIG if `after` has a new value that is too long. Every node keeps all settings
// in memory. The size limit grows with `partitions`, because some settings list all replicas of a
// topic.
absl::Status CheckSettingSizes(const ConfigMap& before, const ConfigMap& after, size_t partitions);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_SETTING_SIZES_H_
