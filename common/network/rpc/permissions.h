#ifndef CONCLAVE_COMMON_NETWORK_RPC_PERMISSIONS_H_
#define CONCLAVE_COMMON_NETWORK_RPC_PERMISSIONS_H_

#include <string_view>

#include "absl/status/status.h"
#include "conclave/v1/access.pb.h"

namespace conclave {

// Answers what the client of one request or stream may do. The answers follow changes of the ACLs.
// A denial is an error such as TOPIC_AUTHORIZATION_FAILED, and goes to the audit log. After the
// client's login has expired or was revoked, everything is denied.
//
// Not thread-safe; use it on the executor of the operation.
class Permissions {
 public:
  virtual ~Permissions() = default;

  // Checks the permission that the method's AccessRule names, for one topic or group.
  virtual absl::Status CheckItem(std::string_view name) = 0;
  // Checks that the client may perform an operation on a resource. `name` is ignored if the
  // resource is the cluster.
  virtual absl::Status Check(v1::AclOperation, v1::ResourceType, std::string_view name) = 0;
  // Returns true if the client has the permission. It writes nothing to the audit log, so use it to
  // filter lists in responses.
  virtual bool Allows(v1::AclOperation, v1::ResourceType, std::string_view name) = 0;
  // Checks that the client may get a producer id. That requires Write permission on at least one
  // topic.
  virtual absl::Status CheckProducer() = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_PERMISSIONS_H_
