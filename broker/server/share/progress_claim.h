#ifndef CONCLAVE_BROKER_SERVER_SHARE_PROGRESS_CLAIM_H_
#define CONCLAVE_BROKER_SERVER_SHARE_PROGRESS_CLAIM_H_

#include <string>

#include "absl/status/statusor.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/share/share_context.h"
#include "broker/share/progress.h"
#include "broker/share/types.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/config/group_config.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Returns `offset` with the leader epoch of the preceding record. Uses the current leader epoch if
// the log no longer knows the epoch of that record.
share::LogPosition PositionInLog(const Replica& replica, Offset offset);

// Checks the stored position `end` against the log (KIP-320). Returns `end`, or the point of
// divergence if the log was truncated below `end`. The result always has a leader epoch, so that a
// later leader notices a truncation.
share::LogPosition LastCommonPosition(const Replica& replica, share::LogPosition end);

// Gets a share group's stored progress in a partition from the coordinator, with the exclusive
// right to update it. A group without progress begins at `start`. After a transient error, it tries
// again for half a minute. `context` must outlive the future.
Future<absl::StatusOr<share::Progress>> ClaimAtCoordinator(const ShareContext& context,
                                                           std::string group, PartitionId id,
                                                           ShareGroupConfig::Start start);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_PROGRESS_CLAIM_H_
