#ifndef CONCLAVE_COMMON_DATA_KAFKA_API_H_
#define CONCLAVE_COMMON_DATA_KAFKA_API_H_

#include <cstdint>
#include <span>

#include "common/data/kafka/api_key.h"
#include "common/data/kafka/message_type.h"

namespace conclave::kafka {

// An API whose requests and responses the codec can read and write.
struct Api {
  ApiKey key;
  const char* name;
  int16_t min_version;
  int16_t max_version;
  // The first version with the flexible encoding (KIP-482); kNeverFlexible if there is none.
  int16_t first_flexible_version;

  constexpr bool HasVersion(int16_t version) const {
    return version >= min_version && version <= max_version;
  }
};

// Returns the APIs in common/data/kafka/definitions, in the order of their keys.
std::span<const Api> Apis();

// Returns the Kafka API with this key; nullptr if the codec has no definition for it. ApiName()
// works even for keys without a definition.
const Api* FindApi(int16_t key);

}  // namespace conclave::kafka

#endif  // CONCLAVE_COMMON_DATA_KAFKA_API_H_
