#include "common/security/access/policy_store.h"

#include <utility>

namespace conclave::security {
namespace {

// Versions are unique among all stores of a process. The exception is version 1, which always has
// no users, ACLs or quotas.
std::atomic<uint64_t> last_policy_version = 1;

}  // namespace

void PolicyStore::Publish(const SecurityMetadata& security) {
  // The old value may be large, so it is destroyed after the lock is released.
  SecurityMetadata other = security;
  const MutexLock lock(mutex_);
  if (&*other.users == &*security_.users && &*other.acls == &*security_.acls &&
      &*other.quotas == &*security_.quotas && &*other.revocations == &*security_.revocations)
    return;
  std::swap(security_, other);
  version_.store(++last_policy_version, std::memory_order_release);
}

// Every request calls this. Each thread therefore keeps a copy, and locks only after a change.
SecurityMetadata PolicyStore::Get() const {
  thread_local uint64_t copied_version = 0;
  thread_local SecurityMetadata copy;
  if (copied_version == version()) return copy;
  // The old value may be large, so it is destroyed after the lock is released.
  const SecurityMetadata old = copy;
  const MutexLock lock(mutex_);
  copied_version = version();
  copy = security_;
  return copy;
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
