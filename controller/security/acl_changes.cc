#include "controller/security/acl_changes.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/ip_address.h"
#include "common/data/metadata/acl.h"
#include "common/data/metadata/certificate_subject.h"
#include "controller/core/base/batch_builder.h"

namespace conclave::controller {
namespace {

constexpr int kMaxCreatedAcls = 10'000;
constexpr int kMaxAclFilters = 1000;
constexpr size_t kMaxAcls = 100'000;

Batches AclBatches(std::vector<v1::Acl> acls, bool removed, Now now) {
  // ACLs that deny are added first and removed last, so that a partial change never allows too
  // much.
  std::stable_partition(acls.begin(), acls.end(),
                        [removed](const v1::Acl& acl) { return acl.deny() != removed; });
  BatchBuilder builder(now.wall);
  for (v1::Acl& acl : acls) {
    v1::MetadataRecord record;
    *record.mutable_acl()->mutable_acl() = std::move(acl);
    record.mutable_acl()->set_removed(removed);
    builder.Add(std::move(record));
  }
  return builder.Take();
}

}  // namespace

absl::StatusOr<Change<v1::CreateAclsResponse>> CreateAcls(const AclSet& acls,
                                                          const v1::CreateAclsRequest& request,
                                                          Now now) {
  if (request.acls_size() > kMaxCreatedAcls) {
    return MakeError(v1::INVALID_REQUEST, "one request can create at most ", kMaxCreatedAcls,
                     " ACLs");
  }
  Change<v1::CreateAclsResponse> change;
  AclSet added;
  for (const v1::Acl& acl : request.acls()) {
    absl::Status valid = CheckAcl(acl);
    if (valid.ok()) valid = CheckSubject(UserNameIn(acl.principal()));
    *change.response.add_errors() = ErrorFromStatus(valid);
    if (valid.ok() && !acls.Contains(acl)) added.Add(acl);
  }
  if (acls.size() + added.size() > kMaxAcls) {
    return MakeError(v1::POLICY_VIOLATION, "a cluster can have at most ", kMaxAcls,
                     " ACLs, so none was added. Replace some by prefixes");
  }
  change.batches = AclBatches(added.ToList(), /*removed=*/false, now);
  return change;
}

absl::StatusOr<Change<v1::DeleteAclsResponse>> DeleteAcls(const AclSet& acls,
                                                          const v1::DeleteAclsRequest& request,
                                                          Now now) {
  if (request.filters_size() > kMaxAclFilters) {
    return MakeError(v1::INVALID_REQUEST, "one request can have at most ", kMaxAclFilters,
                     " filters");
  }
  Change<v1::DeleteAclsResponse> change;
  for (int i = 0; i < request.filters_size(); ++i) change.response.add_results();
  std::vector<v1::Acl> removed;
  for (v1::Acl& acl : acls.ToList()) {
    const auto filter = std::ranges::find_if(request.filters(),
                                             [&](const auto& each) { return Matches(each, acl); });
    if (filter == request.filters().end()) continue;
    *change.response.mutable_results(static_cast<int>(filter - request.filters().begin()))
         ->add_deleted() = acl;
    removed.push_back(std::move(acl));
  }
  change.batches = AclBatches(std::move(removed), /*removed=*/true, now);
  return change;
}

v1::DescribeAclsResponse DescribeAcls(const AclSet& acls, const v1::DescribeAclsRequest& request) {
  v1::DescribeAclsResponse response;
  for (v1::Acl& acl : acls.ToList()) {
    if (Matches(request.filter(), acl)) *response.add_acls() = std::move(acl);
  }
  return response;
}

absl::StatusOr<v1::ExplainAccessResponse> ExplainAccess(const AclSet& acls, const UserSet& users,
                                                        const v1::ExplainAccessRequest& request) {
  // The question has the same parts as an ACL, with the same limits.
  v1::Acl asked;
  asked.set_resource_type(request.resource_type());
  asked.set_name(request.resource_type() == v1::RESOURCE_TYPE_CLUSTER ? kClusterResource
                                                                      : request.name());
  asked.set_principal(request.principal());
  asked.set_host(request.host().empty() ? "*" : request.host());
  asked.set_operation(request.operation());
  RETURN_IF_ERROR(CheckAcl(asked));
  const std::string host = CanonicalIpAddress(asked.host()).value_or("");
  // The owner of a certificate also has the ACLs of its common name.
  const std::string name(UserNameIn(asked.principal()));
  RETURN_IF_ERROR(CheckSubject(name));
  const std::string subject = IsSubject(name) ? asked.principal() : "";
  const std::string user =
      IsSubject(name) ? std::string(kUserPrefix) + CommonNameIn(name) : asked.principal();
  const std::vector<std::string> groups(request.token_groups().begin(),
                                        request.token_groups().end());
  const std::vector<std::string> memberships = MembershipsOf(users, user, groups);
  const AclSet::Request question{user,         host,    asked.operation(), asked.resource_type(),
                                 asked.name(), subject, memberships};
  const std::optional<v1::Acl> acl = acls.Decide(question);
  v1::ExplainAccessResponse response;
  response.set_allowed(acl && !acl->deny());
  if (acl) *response.mutable_acl() = *acl;
  return response;
}

}  // namespace conclave::controller
