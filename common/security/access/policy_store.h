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
  // Makes new security metadata visible to all threads. Does nothing if `security` is an unmodified
  // copy of the stored value.
  void Publish(const SecurityMetadata& security);
  SecurityMetadata Get() const;
  // The version of the security metadata. It grows with each change, and is never 0.
  uint64_t version() const { return version_.load(std::memory_order_acquire); }

  // Marks the node's metadata as missing or stale. Clients then get the retriable error `why`
  // instead of a denial. Pass OK when the metadata is current again.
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
