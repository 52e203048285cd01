#ifndef CONCLAVE_COMMON_NETWORK_RPC_METHOD_STATISTICS_H_
#define CONCLAVE_COMMON_NETWORK_RPC_METHOD_STATISTICS_H_

#include <cstdint>
#include <map>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"
#include "common/base/metrics/duration_histogram.h"
#include "common/base/types/time.h"
#include "conclave/v1/errors.pb.h"

namespace conclave {

// Counts the requests to one method, for metrics. Thread-safe.
class MethodStatistics {
 public:
  // Reports a finished request. `code` is NONE if it was successful.
  void Finished(Duration duration, v1::ErrorCode code) {
    durations_.Add(duration);
    if (code == v1::NONE) return;
    const MutexLock lock(mutex_);
    ++errors_[code];
  }

  DurationHistogram::Snapshot durations() const { return durations_.Take(); }
  std::map<v1::ErrorCode, uint64_t> errors() const {
    const MutexLock lock(mutex_);
    return errors_;
  }

 private:
  DurationHistogram durations_;
  mutable Mutex mutex_;
  std::map<v1::ErrorCode, uint64_t> errors_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_METHOD_STATISTICS_H_
