#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_FILE_CHANGE_PLANNER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_FILE_CHANGE_PLANNER_H_

#include <array>
#include <optional>

#include "absl/status/status.h"
#include "broker/log/changes/file_change.h"
#include "broker/partition/disk/file_work_queue.h"
#include "common/base/types/time.h"

namespace conclave::broker {

class Replica;

// Decides which file operation, such as a segment roll or a truncation, one replica needs next, and
// applies the result. FileChangeRunner runs the changes. This object is a part of `replica`. Not
// thread-safe.
class FileChangePlanner {
 public:
  using Lane = FileWorkQueue::Lane;

  explicit FileChangePlanner(Replica& replica) : replica_(replica) {}

  // Returns true if the caller must queue the replica in this lane of the FileWorkQueue. The caller
  // then calls Begin() when the queue starts the job.
  bool TryQueue(Lane lane);
  // Starts the replica's next file operation in `lane`. Returns nullopt if no operation is needed
  // any more.
  std::optional<log::FileChange> Begin(Lane lane);
  // Returns true if the replica must retry a failed file operation later.
  bool IsPostponed() const;

 private:
  bool IsNeeded(Lane lane) const;
  void Finished(log::FileChange::Kind kind, const char* what, const absl::Status& result);
  void Failed(log::FileChange::Kind kind, const char* what, const absl::Status& why);

  Replica& replica_;
  // A failed maintenance operation on the log's files is not retried before this time, unless
  // appends wait for it.
  MonotonicTime next_maintenance_at_;
  MonotonicTime next_error_log_at_;
  std::array<bool, FileWorkQueue::kLanes> is_queued_ = {};
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_FILE_CHANGE_PLANNER_H_
