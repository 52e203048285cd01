#ifndef CONCLAVE_BROKER_LOG_CHANGES_LOG_CHECKPOINT_H_
#define CONCLAVE_BROKER_LOG_CHANGES_LOG_CHECKPOINT_H_

#include <memory>
#include <optional>

#include "broker/log/changes/file_change.h"
#include "broker/log/changes/log_durability.h"
#include "broker/log/changes/log_files.h"
#include "broker/log/derived/derived_state.h"
#include "common/base/types/ids.h"

namespace conclave::log {

// Stores the leader epochs and the producers of a log that keeps growing. The stored state must not
// contain batches that a crash could remove. So this takes a snapshot, waits until the segments
// are synced up to it, and then writes it. Not thread-safe. The references must outlive it.
class LogCheckpoint {
 public:
  LogCheckpoint(LogFiles& log, const LogDurability& durability)
      : log_(log), durability_(durability) {}

  // Takes a snapshot, unless the stored state already covers `offset` or another snapshot is
  // pending.
  void Request(Offset offset);
  // Call this after a truncation.
  void Cancel() { snapshot_.reset(); }

  bool AwaitsSync() const { return snapshot_ != nullptr && durability_.synced() < end_; }
  bool IsDue() const { return snapshot_ != nullptr && !AwaitsSync(); }
  // Requires IsDue().
  FileChange Begin();

 private:
  LogFiles& log_;
  const LogDurability& durability_;
  std::shared_ptr<DerivedState> snapshot_;
  // The log end offset of the snapshot.
  Offset end_;
  bool is_running_ = false;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_LOG_CHECKPOINT_H_
