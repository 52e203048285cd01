#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_REQUEST_SIZE_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_REQUEST_SIZE_H_

#include "absl/status/status.h"

namespace google::protobuf {
class Message;
}

namespace conclave::security {

// Returns INVALID_REQUEST if a request names more topics, groups or partitions than an ordinary
// user needs. Each item costs the node time and memory, even if it is denied.
absl::Status CheckItemCount(const google::protobuf::Message& request);

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_REQUEST_SIZE_H_
