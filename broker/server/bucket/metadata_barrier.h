#ifndef CONCLAVE_BROKER_SERVER_BUCKET_METADATA_BARRIER_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_METADATA_BARRIER_H_

#include <optional>

#include "absl/status/status.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Lets a task wait until the metadata on its executor is up to date. A broker that was paused or
// cut off has old metadata, and only the reply to a later heartbeat can show that.
//
// Thread-safe. `executor` must outlive it, and it must outlive its futures.
class MetadataBarrier {
 public:
  static constexpr Duration kTimeout = Duration::Seconds(10);

  explicit MetadataBarrier(Executor& executor) : executor_(executor) {}

  // Records that the broker has all metadata that was committed at `time`. The caller must already
  // have posted that metadata to the executor.
  void Confirm(MonotonicTime time);

  // Waits until the executor has applied all metadata that was committed before this call. That
  // usually takes up to one heartbeat interval. Fails with NOT_READY after kTimeout. Call it on the
  // executor.
  Future<absl::Status> Wait() const;

 private:
  bool IsConfirmedSince(MonotonicTime time) const;

  Executor& executor_;
  mutable Mutex mutex_;
  std::optional<MonotonicTime> confirmed_at_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_METADATA_BARRIER_H_
