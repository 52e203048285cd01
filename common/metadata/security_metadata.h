#ifndef CONCLAVE_COMMON_METADATA_SECURITY_METADATA_H_
#define CONCLAVE_COMMON_METADATA_SECURITY_METADATA_H_

#include "common/metadata/acl_set.h"
#include "common/metadata/copy_on_write.h"
#include "common/metadata/quota_set.h"
#include "common/metadata/user_set.h"

namespace conclave {

// The users, ACLs and quotas of a cluster. A copy is cheap, and another thread may read the copy.
struct SecurityMetadata {
  CopyOnWrite<UserSet> users;
  CopyOnWrite<AclSet> acls;
  CopyOnWrite<QuotaSet> quotas;

  friend bool operator==(const SecurityMetadata&, const SecurityMetadata&) = default;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_METADATA_SECURITY_METADATA_H_
