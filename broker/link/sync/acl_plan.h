#ifndef CONCLAVE_BROKER_LINK_SYNC_ACL_PLAN_H_
#define CONCLAVE_BROKER_LINK_SYNC_ACL_PLAN_H_

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/acl_set.h"
#include "conclave/v1/access.pb.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave::link {

using AclResource = std::pair<v1::ResourceType, std::string>;

// Describes which ACLs of a source a link copies.
struct AclPlan {
  // Gives each resource the ACLs that apply to it at the source, rewritten as literal ACLs for its
  // name. A resource gets no ALLOW ACLs unless all its DENY ACLs can be copied. Returns an error if
  // the result would be too large.
  static absl::StatusOr<AclPlan> Make(const std::vector<v1::Acl>& source,
                                      const std::set<AclResource>& resources, bool with_wildcards);

  // Removes a group from the plan, so that its ACLs stay unchanged. Adds each planned DENY ACL that
  // is not in `present` to `omissions`. Returns true if `present` lacks a planned ALLOW ACL.
  bool LeaveAlone(const std::string& group, const AclSet& present);
  // Removes a resource's ALLOW ACLs from the plan if they are not yet in `present`. Returns true if
  // it removed any. DENY ACLs and deletions of ACLs stay in the plan.
  bool AllowNothingNew(const AclResource& resource, const AclSet& present);
  // Adds a text to `omissions` for each ACL of this cluster (`own`) that applies to a planned
  // resource and does not exist at the source.
  void ReportSurplus(const std::vector<v1::Acl>& own, const std::vector<v1::Acl>& source);

  // Keeps each DENY ACL in `copied` that the source has removed, if it restricts an ACL of this
  // cluster (`own`) that the source lacks. Its removal would allow what neither side has ever
  // allowed.
  void KeepNeededDenials(const std::vector<v1::Acl>& copied, const std::vector<v1::Acl>& own,
                         const std::vector<v1::Acl>& source);

  // Keeps the DENY ACLs in `copied` for these topics.
  void KeepDenialsOf(const std::set<std::string>& topics, const std::vector<v1::Acl>& copied);
  // Like LeaveAlone(), but removes the group's ALLOW ACLs in `copied` that the source has revoked,
  // or has restricted by a denial that is not `present`.
  bool OnlyRevoke(const std::string& group, const AclSet& present,
                  const std::vector<v1::Acl>& copied);

  // The ACLs to copy, by resource. Each resource has an entry, unless its name is "*".
  std::map<AclResource, AclSet> wanted;
  // The ACLs of the source that are left out because they allow something with a wildcard.
  AclSet wildcards;
  // Each text names an ACL in which the two clusters will differ.
  std::set<std::string> omissions;
};

// Returns an error if a link cannot copy an ACL of a source.
absl::Status CheckSourceAcl(const v1::Acl& acl);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_ACL_PLAN_H_
