#ifndef CONCLAVE_RAFT_NODE_SNAPSHOT_WRITER_H_
#define CONCLAVE_RAFT_NODE_SNAPSHOT_WRITER_H_

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "common/base/executor/executor.h"
#include "common/data/snapshot/snapshot_directory.h"
#include "raft/core/snapshot.h"

namespace conclave::raft {

// Decides when a replica needs a new snapshot, and writes it in the background (KIP-630). Not
// thread-safe; use it on `executor`. All references must outlive it. Destroy it after both
// executors have stopped.
class SnapshotWriter {
 public:
  // A snapshot is due when the entries since the last snapshot reach a total size of `bytes`, or
  // when the oldest of these entries was applied `interval` ago.
  struct Limits {
    uint64_t bytes = 4 << 20;
    Duration interval = Duration::Seconds(3600);
  };
  // Returns the data of the snapshot. Runs on `background`.
  using Serialize = std::function<std::string()>;

  static constexpr Duration kPauseAfterFailure = Duration::Seconds(5);

  SnapshotWriter(Limits limits, SnapshotDirectory& directory, Executor& executor,
                 Executor& background)
      : limits_(limits), directory_(directory), executor_(executor), background_(background) {}

  // Counts a newly applied entry towards the limits that trigger the next snapshot.
  void Count(const Entry& entry);
  // Returns true if a snapshot should be written now: the size or time limit is reached, or
  // `is_needed` is true. Returns false during a write, and for a while after a failed one.
  bool IsDue(bool is_needed) const;

  // Writes a snapshot of all counted entries. Calls `saved` on `executor` once it is durable. Logs
  // a failure; a snapshot is then due again.
  void Write(LogPrefix prefix, Serialize serialize, std::function<void(Snapshot)> saved);

  uint64_t failures() const { return failures_; }
  // The result of the last write; OK if there was none.
  const absl::Status& last_result() const { return last_result_; }

 private:
  const Limits limits_;
  SnapshotDirectory& directory_;
  Executor& executor_;
  Executor& background_;
  uint64_t bytes_ = 0;
  MonotonicTime due_at_ = MonotonicTime::Never();
  // The earliest time for the next snapshot; Never() while a snapshot is being written.
  MonotonicTime not_before_;
  uint64_t failures_ = 0;
  absl::Status last_result_;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_NODE_SNAPSHOT_WRITER_H_
