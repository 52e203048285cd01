#ifndef CONCLAVE_CONTROLLER_SECURITY_USER_CHANGES_H_
#define CONCLAVE_CONTROLLER_SECURITY_USER_CHANGES_H_

#include <functional>

#include "absl/status/statusor.h"
#include "common/data/metadata/acl_set.h"
#include "common/data/metadata/security_metadata.h"
#include "conclave/v1/security.pb.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Derives the stored credential from a validated password.
using MakeCredential = std::function<v1::ScramCredential(const v1::NewPassword&)>;

// Creates, changes or deletes users. Each change is atomic. A cluster has at most 100,000 users.
absl::StatusOr<Change<v1::AlterUsersResponse>> AlterUsers(const UserSet& users, const AclSet& acls,
                                                          const v1::AlterUsersRequest& request,
                                                          const MakeCredential& make_credential,
                                                          Now now);

v1::DescribeUsersResponse DescribeUsers(const UserSet& users);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SECURITY_USER_CHANGES_H_
