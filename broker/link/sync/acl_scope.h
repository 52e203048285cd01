#ifndef CONCLAVE_BROKER_LINK_SYNC_ACL_SCOPE_H_
#define CONCLAVE_BROKER_LINK_SYNC_ACL_SCOPE_H_

#include <set>
#include <string>

#include "broker/link/sync/acl_plan.h"
#include "broker/link/sync/local_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"

namespace conclave::link {

// The topics and groups for which a link looks at the ACLs of its source.
struct AclScope {
  // `groups` are those that have offsets in linked topics at the source. The result also has the
  // groups that only have copied ACLs, so that the source can still revoke those.
  static Future<AclScope> Find(const LinkEnds& ends, const CopiedGroups& groups);

  std::set<AclResource> resources;
  // A source can claim any name by committing an offset. So the link changes no ACLs of the groups
  // that applications of this cluster use. Such a group has moved to this cluster, or has offsets
  // that the link has not copied.
  std::set<std::string> moved_groups;
  std::set<std::string> groups_with_other_offsets;
  // The link allows nothing new in the groups for which an operator has created an ACL here.
  std::set<std::string> groups_with_own_acls;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_ACL_SCOPE_H_
