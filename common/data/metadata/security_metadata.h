#ifndef CONCLAVE_COMMON_DATA_METADATA_SECURITY_METADATA_H_
#define CONCLAVE_COMMON_DATA_METADATA_SECURITY_METADATA_H_

#include "common/data/metadata/acl_set.h"
#include "common/data/metadata/copy_on_write.h"
#include "common/data/metadata/quota_set.h"
#include "common/data/metadata/revocation_list.h"
#include "common/data/metadata/user_set.h"

namespace conclave {

// The users, ACLs, quotas and revoked certificates of a cluster. A copy is cheap, and another
// thread may read the copy.
struct SecurityMetadata {
  CopyOnWrite<UserSet> users;
  CopyOnWrite<AclSet> acls;
  CopyOnWrite<QuotaSet> quotas;
  CopyOnWrite<RevocationList> revocations;

  // Returns a copy with only the revoked certificates. Revocations never grant access, so a node
  // can use them even while its metadata may be stale.
  SecurityMetadata OnlyRevocations() const {
    SecurityMetadata part;
    part.revocations = revocations;
    return part;
  }

  friend bool operator==(const SecurityMetadata&, const SecurityMetadata&) = default;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_SECURITY_METADATA_H_
