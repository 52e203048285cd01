#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_S3_CREDENTIAL_CACHE_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_S3_CREDENTIAL_CACHE_H_

#include <optional>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/executor/mutex.h"
#include "common/base/random/backoff.h"
#include "common/base/types/time.h"
#include "common/network/bucket/s3/credentials.h"

namespace conclave::bucket {

// Keeps the credentials of a node, and renews them long before they expire. If their source fails,
// it keeps the old ones and tries again for as long as it exists.
//
// Thread-safe. It reads the source on `executor`, and must be destroyed after that has stopped.
class CredentialCache {
 public:
  // Starts the first read.
  CredentialCache(CredentialSource source, Executor& executor);

  // Returns the credentials that were read last. If there are none, or if they have expired and
  // cannot be renewed, returns Failure::kUnavailable with the reason.
  absl::StatusOr<Credentials> Current() const;
  // Returns the error of the last read; OK if that has succeeded.
  absl::Status last_error() const;
  const std::string& source_name() const { return source_.name; }

  // Reports that the store has refused the credentials. The cache then reads them again soon.
  void Refused();

 private:
  void Read();
  void FinishRead();
  void ReadAt(MonotonicTime time);

  const CredentialSource source_;
  Executor& executor_;

  // Only the executor uses these members.
  std::optional<Future<absl::StatusOr<Credentials>>> read_;
  MonotonicTime last_read_;
  MonotonicTime next_read_ = MonotonicTime::Never();
  TimerId timer_;
  Backoff backoff_{Duration::Seconds(1), Duration::Seconds(30)};

  mutable Mutex mutex_;
  std::optional<Credentials> credentials_ ABSL_GUARDED_BY(mutex_);
  absl::Status last_error_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_S3_CREDENTIAL_CACHE_H_
