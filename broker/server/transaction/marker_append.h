#ifndef CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_APPEND_H_
#define CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_APPEND_H_

#include <functional>

#include "absl/status/status.h"
#include "broker/partition/replica/replica.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::broker {

// Appends a commit or abort marker to the log of `leader`, unless `is_needed` returns false just
// before the append. In both cases, calls `done` when the log is committed up to its end, or with
// an error. `done` may be called before this function returns. The caller must hold a
// ReplicaHandle.
void AppendMarker(Replica& leader, const TransactionMarker& marker, LeaderEpoch coordinator_epoch,
                  WallTime now, std::function<bool(const Replica&)> is_needed,
                  std::function<void(const absl::Status&)> done);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_APPEND_H_
