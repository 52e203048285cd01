#ifndef CONCLAVE_BROKER_PARTITION_DISK_WRITE_FAILURE_TRACKER_H_
#define CONCLAVE_BROKER_PARTITION_DISK_WRITE_FAILURE_TRACKER_H_

#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Tracks failed writes to the logs, to detect a disk that cannot store records. Free space and
// successful syncs do not show every problem, for example an exhausted quota or an I/O error in one
// directory. Not thread-safe.
class WriteFailureTracker {
 public:
  enum class Operation { kAppend, kSync };
  // A failure is forgotten after this time. Producers and followers retry much sooner, so a problem
  // that lasts stays known.
  static constexpr Duration kMemory = Duration::Seconds(10);
  // A successful write clears a failure only if the failure is at least this old, because small
  // writes may succeed between large ones that fail.
  static constexpr Duration kLeastMemory = Duration::Seconds(2);

  // Reports the result of a write to the log `name`, and logs the first of several failures. Errors
  // that do not come from the disk are ignored.
  void Report(const PartitionId& id, const std::string& name, Operation operation,
              const absl::Status& result, MonotonicTime now);

  // Forgets old failures. Call this about once a second.
  void Expire(MonotonicTime now);
  // Returns the error of a recent failed write, unless it has expired or been cleared; otherwise
  // OK.
  absl::Status Check() const;

 private:
  struct Failure {
    absl::Status error;
    MonotonicTime at;
    bool has_succeeded_since = false;
  };
  std::map<std::pair<PartitionId, Operation>, Failure> failures_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_WRITE_FAILURE_TRACKER_H_
