#ifndef CONCLAVE_CONTROLLER_SECURITY_ROLE_CHANGES_H_
#define CONCLAVE_CONTROLLER_SECURITY_ROLE_CHANGES_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/user_set.h"
#include "conclave/v1/security.pb.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Gives roles to users, or takes them away. A user has at most 100 roles.
absl::StatusOr<Change<v1::AlterRolesResponse>> AlterRoles(const UserSet& users,
                                                          const v1::AlterRolesRequest& request,
                                                          Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SECURITY_ROLE_CHANGES_H_
