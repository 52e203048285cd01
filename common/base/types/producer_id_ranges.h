#ifndef CONCLAVE_COMMON_BASE_TYPES_PRODUCER_ID_RANGES_H_
#define CONCLAVE_COMMON_BASE_TYPES_PRODUCER_ID_RANGES_H_

#include <cstdint>

namespace conclave {

// Transaction coordinators assign the producer ids at or above this value. The controller assigns
// all lower ids.
inline constexpr int64_t kFirstTransactionalProducerId = int64_t{1} << 62;

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_TYPES_PRODUCER_ID_RANGES_H_
