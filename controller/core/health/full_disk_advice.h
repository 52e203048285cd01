#ifndef CONCLAVE_CONTROLLER_CORE_HEALTH_FULL_DISK_ADVICE_H_
#define CONCLAVE_CONTROLLER_CORE_HEALTH_FULL_DISK_ADVICE_H_

#include <string>

#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"

namespace conclave::controller {

// Returns what an operator can do about the full disk of a broker. The advice depends on the
// cleanup policies of the topics on that broker: retention does not shrink a compacted topic.
std::string FullDiskAdvice(const MetadataImage& image, BrokerId broker);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_HEALTH_FULL_DISK_ADVICE_H_
