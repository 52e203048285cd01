#ifndef CONCLAVE_BROKER_LOG_TESTING_BLOCKING_CHANGES_H_
#define CONCLAVE_BROKER_LOG_TESTING_BLOCKING_CHANGES_H_

#include <cstdint>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/partition_log.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::log {

// These functions make a change of a log on the calling thread, with all steps that it needs.

inline absl::Status TruncateNow(PartitionLog& log, Offset offset) {
  return log.BeginTruncation(offset).RunNow();
}

inline absl::Status ResetNow(PartitionLog& log, Offset offset,
                             const ProducerState::Producers& producers) {
  return log.BeginReset(offset, producers).RunNow();
}

inline absl::Status RemoveBeforeNow(PartitionLog& log, Offset offset) {
  log.RemoveBefore(offset);
  return log.MaintainNow();
}

// Returns true if a segment was deleted.
inline absl::StatusOr<bool> ApplyRetentionNow(PartitionLog& log, WallTime now,
                                              Offset high_watermark) {
  const Offset oldest = log.oldest_segment();
  const Offset start = log.RetentionStart(now, high_watermark);
  absl::Status status =
      log.synced_offset() < start && !log.SyncInFlight() ? log.SyncNow() : absl::OkStatus();
  if (status.ok()) status = RemoveBeforeNow(log, start);
  return status.ok() ? absl::StatusOr<bool>(log.oldest_segment() > oldest) : status;
}

inline absl::Status RollIfAgedNow(PartitionLog& log, WallTime now) {
  log.RollIfAged(now);
  return log.MaintainNow();
}

inline absl::Status CheckpointNow(PartitionLog& log) {
  log.Checkpoint();
  return log.MaintainNow();
}

inline absl::Status RecoveryPointStoredNow(PartitionLog& log, Offset recovery_point) {
  log.RecoveryPointStored(recovery_point);
  return log.MaintainNow();
}

inline absl::Status RememberDamageNow(PartitionLog& log, Offset at) {
  log.RememberDamage(at);
  return log.MaintainNow();
}

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_TESTING_BLOCKING_CHANGES_H_
