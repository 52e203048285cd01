#ifndef CONCLAVE_COMMON_DATA_METADATA_TOPIC_NAME_H_
#define CONCLAVE_COMMON_DATA_METADATA_TOPIC_NAME_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace conclave {

inline constexpr size_t kMaxTopicNameLength = 249;

// Returns INVALID_TOPIC unless `name` consists of 1 to 249 characters of [a-zA-Z0-9._-] and is
// neither "." nor "..". The name is also used as the name of a directory. This does not check for
// the names of internal topics.
absl::Status CheckTopicName(std::string_view name);

// Returns true if the cluster itself owns the topic with this name.
bool IsInternalTopicName(std::string_view name);

// Returns true if users must not create a topic with this name, because it collides with an
// internal topic of this version or of a planned one. An upgrade would take such a topic over.
bool IsReservedTopicName(std::string_view name);

// Returns "<name>~deleted", which messages show for a deleted topic. No valid name has a '~'.
std::string NameWhileDeleted(std::string_view name);

// Returns the name with '.' replaced by '_'. Both characters look the same in the names of metrics.
// Two topic names therefore collide if their canonical names are equal.
std::string CanonicalTopicName(std::string_view name);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_TOPIC_NAME_H_
