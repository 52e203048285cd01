#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_POLICY_STORE_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_POLICY_STORE_H_

#include <atomic>
#include <cstdint>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "common/base/executor/mutex.h"
#include "common/data/metadata/security_metadata.h"

namespace conclave::security {

// Passes the users, ACLs and quotas from a node's metadata to all its threads. Thread-safe.
class PolicyStore {
 public:
  // Does nothing if `security` shares all its parts with the stored value.
  void Publish(const SecurityMetadata& security);
  SecurityMetadata Get() const;
  // Grows with each change, and is never 0.
  uint64_t version() const { return version_.load(std::memory_order_acquire); }

  // While the node's metadata may be missing or old, clients get this retriable error instead of a
  // denial, so that they ask again or elsewhere. OK: the metadata is current.
  void SetOutdated(absl::Status why);
  absl::Status outdated() const;

 private:
  mutable Mutex mutex_;
  SecurityMetadata security_ ABSL_GUARDED_BY(mutex_);
  absl::Status outdated_ ABSL_GUARDED_BY(mutex_);
  std::atomic<uint64_t> version_ = 1;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_POLICY_STORE_H_
