#ifndef CONCLAVE_BROKER_SERVER_SHARES_PROGRESS_CLAIM_H_
#define CONCLAVE_BROKER_SERVER_SHARES_PROGRESS_CLAIM_H_

#include <string>

#include "absl/status/statusor.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/shares/share_context.h"
#include "broker/share/progress.h"
#include "broker/share/types.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/config/group_config.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Returns an offset of a leader's log with the leader epoch of the record before it, or with the
// current epoch if the log has forgotten that record.
share::LogPosition PositionInLog(const Replica& replica, Offset offset);

// Returns `end`, or an earlier position if the log has lost records below it (KIP-320). The result
// always has a leader epoch, so that a later leader notices a truncation.
share::LogPosition LastCommonPosition(const Replica& replica, share::LogPosition end);

// Claims the progress of a group at its coordinator. A group without progress begins at `start`.
// After a temporary error, it tries again for half a minute. `context` must outlive the future.
Future<absl::StatusOr<share::Progress>> ClaimAtCoordinator(const ShareContext& context,
                                                           std::string group, PartitionId id,
                                                           ShareGroupConfig::Start start);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARES_PROGRESS_CLAIM_H_
