#ifndef CONCLAVE_CONTROLLER_CORE_BASE_UNKNOWN_TOPIC_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_UNKNOWN_TOPIC_H_

#include <string>

#include "absl/status/status.h"

namespace conclave::controller {

// Returns UNKNOWN_TOPIC_OR_PARTITION for a topic name from a request. The name may contain any
// bytes.
absl::Status UnknownTopic(const std::string& name);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_UNKNOWN_TOPIC_H_
