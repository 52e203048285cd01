#ifndef CONCLAVE_COMMON_DATA_METADATA_ACL_H_
#define CONCLAVE_COMMON_DATA_METADATA_ACL_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "conclave/v1/access.pb.h"
#include "conclave/v1/security.pb.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave {

// The name of the only resource of type CLUSTER, as in Kafka.
inline constexpr char kClusterResource[] = "kafka-cluster";
// The start of every user's principal.
inline constexpr std::string_view kUserPrefix = "User:";
// The start of the principal of a role, and of a group in an OIDC token.
inline constexpr std::string_view kRolePrefix = "Role:";
inline constexpr std::string_view kTokenGroupPrefix = "Group:";

// These functions return display names, such as "describe-configs" and "topic".
std::string OperationName(v1::AclOperation operation);
std::string ResourceTypeName(v1::ResourceType type);
// Returns a text such as `topic "orders"` or `the cluster`.
std::string DescribeResource(v1::ResourceType type, std::string_view name);
// Returns a text such as `allow User:alice: read on topic "orders"`.
std::string ToText(const v1::Acl& acl);

// Returns INVALID_REQUEST if the ACL could never match a request. The error shows the valid form.
absl::Status CheckAcl(const v1::Acl& acl);
// Returns INVALID_REQUEST unless the name has 1 to 255 bytes of printable UTF-8.
absl::Status CheckUserName(std::string_view name);
// Returns INVALID_REQUEST unless `name` is valid for a role, or for a group in an OIDC token.
absl::Status CheckRoleName(std::string_view name);
// Returns the name in a principal "User:NAME"; empty for a role or a group.
std::string_view UserNameIn(std::string_view principal);

bool Matches(const v1::AclFilter& filter, const v1::Acl& acl);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_ACL_H_
