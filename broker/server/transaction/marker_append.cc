#include "broker/server/transaction/marker_append.h"

#include <utility>

#include "broker/partition/replica/log_appender.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_header.h"

namespace conclave::broker {

void AppendMarker(Replica& leader, const TransactionMarker& marker, LeaderEpoch coordinator_epoch,
                  WallTime now, std::function<bool(const Replica&)> is_needed,
                  std::function<void(const absl::Status&)> done) {
  const Buffer batch = MarkerBatch(marker, coordinator_epoch, now);
  const auto prepare = [batch, is_needed = std::move(is_needed)](
                           const Replica& replica) -> absl::StatusOr<PreparedAppend> {
    RETURN_IF_ERROR(replica.leader()->CheckAppendToAll());
    // A link that takes a topic over sets the records of open transactions aside.
    if (!replica.metadata().is_linked() && is_needed(replica)) return batch;
    return log::AppendResult{replica.reader().end(), replica.reader().end()};
  };
  const auto on_appended = [done](const absl::StatusOr<AppendedBatch>& appended) {
    if (!appended.ok()) done(appended.status());
  };
  leader.appender().AppendAndAwait(*ParseBatchHeader(batch, 0), v1::ACKS_ALL, prepare, on_appended,
                                   done);
}

}  // namespace conclave::broker
