#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_LOG_TRIMMER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_LOG_TRIMMER_H_

#include <algorithm>
#include <optional>

#include "common/base/types/deletion_reason.h"
#include "common/base/types/ids.h"

namespace conclave::broker {

class Replica;

// Moves the log start offset of one replica. Every deletion of old records from its disk passes
// through this class. It is a part of `replica`. Not thread-safe.
class LogTrimmer {
 public:
  explicit LogTrimmer(Replica& replica) : replica_(replica) {}

  // Deletes the records below `offset` from this disk, as soon as they are durable.
  void DeleteBefore(Offset offset, DeletionReason reason);
  // Requests the deletion of the committed records below `start` on all replicas. Call it on the
  // leader. With tiered storage, the records are deleted first in the bucket, and then locally by
  // FollowTierStart().
  void RequestStart(Offset start);
  // On a leader, deletes the local records below the start offset of the tier in the bucket. The
  // followers then delete these records, too.
  void FollowTierStart();
  // Continues a pending deletion of old records. Call it after a sync or a file operation.
  void Resume();
  // Cancels the pending deletion of the records from `offset` on.
  void CancelFrom(Offset offset) { wanted_start_ = std::min(wanted_start_, offset); }
  // Cancels all pending calls of DeleteBefore() and RequestStart(), because the role of the replica
  // ends.
  void CancelAll() { wanted_start_ = requested_start_ = Offset(); }

  // The greatest offset that was passed to DeleteBefore().
  Offset wanted_start() const { return wanted_start_; }
  DeletionReason reason() const { return reason_; }
  // The log start offset that RequestStart() has asked for. It takes effect after the earlier
  // records are deleted in the bucket.
  Offset requested_start() const { return requested_start_; }
  DeletionReason requested_reason() const;
  // Returns the offset from which this disk keeps all records, even uploaded ones. It has a value
  // only while tiered storage is being disabled.
  std::optional<Offset> kept_start() const;

 private:
  Replica& replica_;
  Offset wanted_start_;
  DeletionReason reason_ = DeletionReason::kBelowLogStart;
  Offset requested_start_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_LOG_TRIMMER_H_
