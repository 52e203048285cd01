#ifndef CONCLAVE_COMMON_DATA_METADATA_EXPIRY_TIMES_H_
#define CONCLAVE_COMMON_DATA_METADATA_EXPIRY_TIMES_H_

#include <cstdint>
#include <map>
#include <string>

#include "conclave/internal/metadata_records.pb.h"

namespace conclave {

inline constexpr char kOffsetsRetention[] = "offsets.retention.minutes";
inline constexpr char kTransactionalIdExpiration[] = "transactional.id.expiration.ms";
inline constexpr char kProducerIdExpiration[] = "producer.id.expiration.ms";

// A setting that decides when a broker forgets some state that moves between brokers.
struct ExpirySetting {
  const char* key;
  // The name of that state, for messages.
  const char* state;
};
inline constexpr ExpirySetting kExpirySettings[] = {
    {kOffsetsRetention, "committed offsets"},
    {kTransactionalIdExpiration, "transactional ids"},
    {kProducerIdExpiration, "idempotent producers"}};

bool IsExpirySetting(const std::string& key);

// The value of each setting in kExpirySettings that one broker has in its configuration file, or
// the default. The key names the unit: minutes or milliseconds.
using ExpiryTimes = std::map<std::string, int64_t>;
using ExpiryTimeList = google::protobuf::RepeatedPtrField<v1::ExpiryTime>;

ExpiryTimeList ToProto(const ExpiryTimes& times);
// Leaves out the keys of other settings.
ExpiryTimes ExpiryTimesFromProto(const ExpiryTimeList& list);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_EXPIRY_TIMES_H_
