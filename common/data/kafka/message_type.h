#ifndef CONCLAVE_COMMON_DATA_KAFKA_MESSAGE_TYPE_H_
#define CONCLAVE_COMMON_DATA_KAFKA_MESSAGE_TYPE_H_

#include <cstdint>

namespace conclave::kafka {

// The value of `first_flexible_version` for a message that never uses the flexible encoding.
inline constexpr int16_t kNeverFlexible = INT16_MAX;

// The name and the versions of a message. Each generated message has this as its member `kType`.
struct MessageType {
  const char* name;
  int16_t min_version;
  int16_t max_version;
  // Flexible versions encode lengths as varints and have tagged fields (KIP-482).
  int16_t first_flexible_version;

  constexpr bool IsFlexible(int16_t version) const {
    return first_flexible_version != kNeverFlexible && version >= first_flexible_version;
  }
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_COMMON_DATA_KAFKA_MESSAGE_TYPE_H_
