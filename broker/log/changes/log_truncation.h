#ifndef CONCLAVE_BROKER_LOG_CHANGES_LOG_TRUNCATION_H_
#define CONCLAVE_BROKER_LOG_CHANGES_LOG_TRUNCATION_H_

#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "broker/journal/journal.h"
#include "broker/log/changes/durability_tracker.h"
#include "broker/log/changes/log_files.h"
#include "broker/log/derived/producer_state.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::log {

// Removes the newest records of a log, or all of them, in the order that docs/decisions/0032
// requires: the marker file, the journal, the derived state, and then the segments.
//
// It works on a clone of the LogFiles, so TruncateTo() or ResetTo() may run on any thread. Nothing
// else may change the files meanwhile. The other methods belong to the thread of the log.
class LogTruncation {
 public:
  // Clones `log`. A sync that is already running will not advance the durable offset.
  LogTruncation(const LogFiles& log, DurabilityTracker& durability);

  // TruncateTo() removes the records from `offset` on. ResetTo() removes all records, and restarts
  // the log at `offset`. Both block on disk I/O.
  absl::Status TruncateTo(Offset offset);
  absl::Status ResetTo(Offset offset, ProducerState::Producers producers,
                       std::optional<LeaderEpoch> epoch_before = std::nullopt);

  // Applies the completed steps to `log` and `durability`. Call it after an error, too.
  void ApplyTo(LogFiles& log, DurabilityTracker& durability);

 private:
  absl::Status FinishReplacement();
  absl::Status Announce(Offset recovery_point);
  // Invalidates the journal's records from offset `from` on. `end` is the new log end offset.
  absl::Status TruncateJournal(Offset from, Offset end);
  absl::Status Cut(Offset offset);
  absl::Status ReplayProducers();
  absl::Status Fail(const absl::Status& why) { return failure_ = why; }

  LogFiles log_;
  const std::shared_ptr<journal::Journal> journal_;
  const PartitionId id_;
  const Offset synced_;
  const Offset recoverable_;

  // The offset to which ApplyTo() lowers the log's durable offsets; nullopt if the truncation has
  // not affected them yet.
  std::optional<Offset> durable_end_;
  bool has_begun_to_cut_ = false;
  bool has_reset_ = false;
  // The error after which the log must not be used any more.
  absl::Status failure_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_LOG_TRUNCATION_H_
