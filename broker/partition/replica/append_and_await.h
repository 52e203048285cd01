#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_APPEND_AND_AWAIT_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_APPEND_AND_AWAIT_H_

#include <glog/logging.h>

#include <optional>
#include <utility>
#include <variant>

#include "absl/status/statusor.h"
#include "broker/partition/replica/replica.h"
#include "common/base/error/status_macros.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::broker {

// The batch to append, or the offsets of records in the log that take its place, as for a
// duplicate.
using PreparedAppend = std::variant<Buffer, log::AppendResult>;

struct AppendedBatch {
  log::AppendResult offsets;
  // Identifies the wait for the commit, for Replica::CancelWait(); nullopt if there is no wait.
  std::optional<replication::AppendId> wait = std::nullopt;
};

// Waits until the log of `leader` can take a batch with `header`, appends it, and awaits its commit
// if `acks` needs that. Producers, markers and coordinators all write through this function.
//
// - `prepare(const Replica&)` returns an absl::StatusOr<PreparedAppend>. It runs directly before
//   the append, so that its checks still hold. It does not run if the wait for the log fails.
// - `on_appended(const absl::StatusOr<AppendedBatch>&)` is called once. After an error, the log
//   does not have the batch.
// - `on_committed` is called later if there is a wait; see Replica::AwaitCommit().
//
// Returns true if the batch waits for the log, and false if `on_appended` has been called already.
// The caller must hold a ReplicaHandle.
template <class Prepare, class OnAppended>
bool AppendAndAwait(Replica& leader, const BatchHeader& header, v1::Acks acks, Prepare prepare,
                    OnAppended on_appended, Replica::Callback on_committed) {
  const LeaderEpoch epoch = CHECK_NOTNULL(leader.leader())->leader_epoch();
  auto append = [&leader, header, acks, epoch, prepare = std::move(prepare),
                 on_committed =
                     std::move(on_committed)]() mutable -> absl::StatusOr<AppendedBatch> {
    CHECK(leader.leader() != nullptr && leader.leader()->leader_epoch() == epoch)
        << leader.name() << ": an append has outlived its leadership";
    ASSIGN_OR_RETURN(PreparedAppend prepared, prepare(std::as_const(leader)));
    if (const Buffer* batch = std::get_if<Buffer>(&prepared)) {
      if (acks == v1::ACKS_ALL) RETURN_IF_ERROR(leader.leader()->CheckAppendToAll());
      ASSIGN_OR_RETURN(prepared, leader.Append(*batch, header));
    }
    const auto offsets = std::get<log::AppendResult>(prepared);
    if (acks == v1::ACKS_NONE ||
        (acks == v1::ACKS_LEADER && leader.leader()->TryAcknowledgeEarly(offsets.next_offset))) {
      return AppendedBatch{offsets};
    }
    return AppendedBatch{offsets, leader.AwaitCommit(offsets.next_offset, std::move(on_committed))};
  };
  const auto bytes = static_cast<size_t>(header.size_bytes());
  if (leader.CanAppend(header, bytes)) {
    on_appended(append());
    return false;
  }
  // The replica owns this callback, so it exists when the callback runs.
  leader.AppendLater(
      header, bytes,
      [append = std::move(append), on_appended = std::move(on_appended)](
          const absl::Status& ready) mutable { on_appended(ready.ok() ? append() : ready); });
  return true;
}

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_APPEND_AND_AWAIT_H_
