#ifndef CONCLAVE_BROKER_COORDINATOR_COORDINATOR_H_
#define CONCLAVE_BROKER_COORDINATOR_COORDINATOR_H_

#include "absl/status/status.h"
#include "broker/coordinator/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::coordinator {

// The events that a driver reports to every kind of coordinator. README.md says when. After each
// call, the driver must execute the coordinator's actions. Not thread-safe.
class Coordinator {
 public:
  virtual ~Coordinator() = default;

  // Reports that the log could not be replayed. All callers get the error `why` until it is loaded.
  virtual void LoadFailed(const absl::Status& why) = 0;

  // Reports that the batch has been appended, and that the log end offset is now `end`.
  virtual void Appended(AppendTicket ticket, Offset end) = 0;
  // Reports that the batch and all later ones are certainly not in the log. The coordinator undoes
  // their changes, and the callers get the error `why`.
  virtual void AppendFailed(AppendTicket ticket, const absl::Status& why, Now now) = 0;
  // Reports that all records below this offset are committed.
  virtual void HighWatermark(Offset high_watermark, Now now) = 0;
  // Reports that appended records may still be lost, because they are not committed
  // (NOT_ENOUGH_REPLICAS_AFTER_APPEND). The callers that wait for them get the error `why` now.
  virtual void OutcomeUnknown(const absl::Status& why) = 0;

  virtual void LeadershipConfirmed(ReadRound round) = 0;
  // Reports that the replicas have not confirmed that this broker is still the leader. `why` must
  // be a retriable error.
  virtual void LeadershipNotConfirmed(ReadRound round, const absl::Status& why) = 0;

  virtual void Tick(Now now) = 0;
  // The time at which Tick() has something to do.
  virtual MonotonicTime NextDeadline() const = 0;

  // Reports that the partition has a new leader or a new leader epoch. Answers all waiting calls.
  // After that, this object answers every call with NOT_COORDINATOR. `hint` contains the new
  // leader, if it is known.
  virtual void Resign(const v1::NodeHint& hint) = 0;
};

}  // namespace conclave::coordinator

#endif  // CONCLAVE_BROKER_COORDINATOR_COORDINATOR_H_
