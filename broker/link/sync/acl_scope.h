#ifndef CONCLAVE_BROKER_LINK_SYNC_ACL_SCOPE_H_
#define CONCLAVE_BROKER_LINK_SYNC_ACL_SCOPE_H_

#include <set>
#include <string>

#include "broker/link/sync/acl_plan.h"
#include "broker/link/sync/destination_cluster.h"
#include "broker/link/sync/offset_sync.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"

namespace conclave::link {

// The topics and groups for which a link looks at the ACLs of its source.
struct AclScope {
  // Finds the topics and groups whose ACLs the link copies. `groups` are those that have offsets in
  // linked topics at the source. The result also includes groups whose ACLs were copied earlier, so
  // that the link still deletes ACLs that the source revokes.
  static Future<AclScope> Find(const LinkClusters& ends, const MirroredGroups& groups);

  std::set<AclResource> resources;
  // The link adds no ACLs to groups that are in use in this cluster: moved groups, and groups
  // with offsets that the link has not copied. Otherwise the source could gain control of any
  // group's ACLs by committing an offset under its name.
  std::set<std::string> moved_groups;
  std::set<std::string> groups_with_other_offsets;
  // The link adds no ALLOW ACLs to the groups for which an operator has created an ACL here.
  std::set<std::string> groups_with_own_acls;
  // The link adds no ALLOW ACLs to the topics that either cluster has deleted, because another
  // topic may get their name.
  std::set<std::string> deleted_topics;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_ACL_SCOPE_H_
