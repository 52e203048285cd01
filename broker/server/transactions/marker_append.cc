#include "broker/server/transactions/marker_append.h"

#include <utility>

#include "common/record/batch_header.h"

namespace conclave::broker {

void AppendMarker(Replica& leader, const TransactionMarker& marker, LeaderEpoch coordinator_epoch,
                  WallTime now, std::function<bool(const Replica&)> is_needed,
                  std::function<void(const absl::Status&)> done) {
  const Buffer batch = MarkerBatch(marker, coordinator_epoch, now);
  const BatchHeader header = *ParseBatchHeader(batch, 0);
  // The replica owns this function while it waits, so it exists when the function is called.
  auto append = [&leader, batch, header, is_needed = std::move(is_needed),
                 done = std::move(done)](absl::Status status) {
    if (status.ok()) status = leader.leader()->CheckAppendToAll();
    if (status.ok() && is_needed(leader)) status = leader.Append(batch, header).status();
    if (!status.ok()) return done(status);
    leader.AwaitCommit(leader.log().log_end(), done);
  };
  if (leader.CanAppend(header, batch.size())) return append(absl::OkStatus());
  leader.AppendLater(header, batch.size(), std::move(append));
}

}  // namespace conclave::broker
