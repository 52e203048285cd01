#include "common/security/access/policy_store.h"

#include <utility>

namespace conclave::security {

void PolicyStore::Publish(const SecurityMetadata& security) {
  // The old value may be large, so it is destroyed after the lock is released.
  SecurityMetadata other = security;
  const MutexLock lock(mutex_);
  if (&*other.users == &*security_.users && &*other.acls == &*security_.acls &&
      &*other.quotas == &*security_.quotas)
    return;
  std::swap(security_, other);
  version_.fetch_add(1, std::memory_order_release);
}

SecurityMetadata PolicyStore::Get() const {
  const MutexLock lock(mutex_);
  return security_;
}

void PolicyStore::SetOutdated(absl::Status why) {
  const MutexLock lock(mutex_);
  outdated_ = std::move(why);
}

absl::Status PolicyStore::outdated() const {
  const MutexLock lock(mutex_);
  return outdated_;
}

}  // namespace conclave::security
