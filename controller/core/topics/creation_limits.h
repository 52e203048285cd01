#ifndef CONCLAVE_CONTROLLER_CORE_TOPICS_CREATION_LIMITS_H_
#define CONCLAVE_CONTROLLER_CORE_TOPICS_CREATION_LIMITS_H_

#include <cstddef>
#include <cstdint>

namespace conclave::controller {

inline constexpr int32_t kMaxPartitionsPerRequest = 10'000;
inline constexpr size_t kMaxPartitionsPerCluster = 200'000;

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_TOPICS_CREATION_LIMITS_H_
