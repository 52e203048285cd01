#ifndef CONCLAVE_BROKER_LOG_CHANGES_DERIVED_STATE_CHECKPOINT_H_
#define CONCLAVE_BROKER_LOG_CHANGES_DERIVED_STATE_CHECKPOINT_H_

#include <memory>
#include <optional>

#include "broker/log/changes/durability_tracker.h"
#include "broker/log/changes/file_change.h"
#include "broker/log/changes/log_files.h"
#include "broker/log/derived/derived_log_state.h"
#include "common/base/types/ids.h"

namespace conclave::log {

// Stores the leader epochs and the producers of a log that keeps growing. The stored state must not
// contain batches that a crash could remove. So this class takes a snapshot of the state, and
// writes the snapshot only after the segments are synced up to its end offset. Not thread-safe. The
// references must outlive it.
class DerivedStateCheckpoint {
 public:
  DerivedStateCheckpoint(LogFiles& log, const DurabilityTracker& durability)
      : log_(log), durability_(durability) {}

  // Takes a snapshot, unless the stored state already covers `offset` or another snapshot is
  // pending.
  void Request(Offset offset);
  // Discards the pending snapshot. Call this after a truncation.
  void Cancel() { snapshot_.reset(); }

  bool AwaitsSync() const { return snapshot_ != nullptr && durability_.synced() < end_; }
  bool IsDue() const { return snapshot_ != nullptr && !AwaitsSync(); }
  // Returns the FileChange that writes the snapshot to disk. Requires IsDue().
  FileChange Begin();

 private:
  LogFiles& log_;
  const DurabilityTracker& durability_;
  std::shared_ptr<DerivedLogState> snapshot_;
  // The log end offset of the snapshot.
  Offset end_;
  bool is_running_ = false;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_DERIVED_STATE_CHECKPOINT_H_
