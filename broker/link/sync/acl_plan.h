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
#include "conclave/v1/security_records.pb.h"

namespace conclave::link {

using AclResource = std::pair<v1::ResourceType, std::string>;

// Describes which ACLs of a source a link copies.
struct AclPlan {
  // Gives each resource the ACLs that apply to it at the source, rewritten for exactly its name. A
  // resource gets no ACL that allows something unless it can get all that deny something. Returns
  // an error if the result would be too large.
  static absl::StatusOr<AclPlan> Make(const std::vector<v1::Acl>& source,
                                      const std::set<AclResource>& resources, bool with_wildcards);

  // Leaves the ACLs of a group as they are, and reports each denial that `present` therefore lacks.
  // Returns true if it also lacks a permission.
  bool LeaveAlone(const std::string& group, const AclSet& present);
  // Drops the permissions for a group that `present` lacks, and returns true if there were any.
  // Denials and revocations stay in the plan.
  bool AllowNothingNew(const std::string& group, const AclSet& present);
  // Reports each of the `own` ACLs that allows something on a resource of the plan, and that
  // `source` lacks.
  void ReportSurplus(const std::vector<v1::Acl>& own, const std::vector<v1::Acl>& source);

  // Each resource has an entry, unless its name is "*".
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
