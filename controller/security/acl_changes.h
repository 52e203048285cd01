#ifndef CONCLAVE_CONTROLLER_SECURITY_ACL_CHANGES_H_
#define CONCLAVE_CONTROLLER_SECURITY_ACL_CHANGES_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/security_metadata.h"
#include "conclave/v1/security.pb.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// A large change needs several batches, and a failure may commit only the first ones. These two
// functions order the records so that such a partial change never allows more than the state before
// or after the whole change. A cluster has at most 100,000 ACLs.
absl::StatusOr<Change<v1::CreateAclsResponse>> CreateAcls(const AclSet& acls,
                                                          const v1::CreateAclsRequest& request,
                                                          Now now);
absl::StatusOr<Change<v1::DeleteAclsResponse>> DeleteAcls(const AclSet& acls,
                                                          const v1::DeleteAclsRequest& request,
                                                          Now now);

v1::DescribeAclsResponse DescribeAcls(const AclSet& acls, const v1::DescribeAclsRequest& request);
absl::StatusOr<v1::ExplainAccessResponse> ExplainAccess(const AclSet& acls, const UserSet& users,
                                                        const v1::ExplainAccessRequest& request);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SECURITY_ACL_CHANGES_H_
