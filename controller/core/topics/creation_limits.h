#ifndef CONCLAVE_CONTROLLER_CORE_TOPICS_CREATION_LIMITS_H_
#define CONCLAVE_CONTROLLER_CORE_TOPICS_CREATION_LIMITS_H_

#include <cstddef>
#include <cstdint>

#include "absl/status/status.h"
#include "common/data/metadata/image.h"

namespace conclave::controller {

inline constexpr int32_t kMaxPartitionsPerRequest = 10'000;
inline constexpr size_t kMaxPartitionsPerCluster = 200'000;

// Returns INVALID_PARTITIONS if `added` more partitions would exceed the limit of the cluster. The
// partitions of deleted topics count until they are purged, so an undelete always has room.
absl::Status CheckRoomForPartitions(const MetadataImage& image, size_t added);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_TOPICS_CREATION_LIMITS_H_
