#ifndef CONCLAVE_BROKER_SERVER_SHARES_RECORD_DISPATCHER_H_
#define CONCLAVE_BROKER_SERVER_SHARES_RECORD_DISPATCHER_H_

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/shares/partition_members.h"
#include "broker/server/shares/record_run.h"
#include "broker/server/shares/run_cache.h"
#include "broker/server/shares/run_read.h"
#include "broker/server/shares/share_context.h"
#include "broker/server/shares/share_receiver.h"
#include "broker/share/share_partition.h"
#include "broker/share/types.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Reads the records of one share partition, and locks them for the waiting members in turn.
//
// A leader that has been replaced must deliver nothing, because its successor may have confirmed an
// accept of the same records. So the replicas confirm the leadership before the records leave.
//
// Not thread-safe; use it on the shard's executor.
class RecordDispatcher {
 public:
  // Neither callback may destroy the dispatcher.
  struct Events {
    // Dispatch() should be called again.
    std::function<void()> on_change;
    // The leadership could not be confirmed, so the share partition must end.
    std::function<void(const absl::Status&)> on_failure;
  };

  // See RunCache for `reads`. The references must outlive this object.
  RecordDispatcher(ShareContext& context, const RunRead::Options& reads,
                   share::SharePartition& state, PartitionMembers& members, Events events)
      : context_(context),
        id_(reads.id),
        state_(state),
        members_(members),
        events_(std::move(events)),
        runs_(context, reads, events_.on_change) {}

  // Gives each waiting member one turn.
  void Dispatch(const Replica& leader, share::Now now);
  void DropUnusedRuns() { runs_.DropUnused(); }

 private:
  enum class Turn { kMustWait, kServed, kWantsNothing };

  void ServeWaiting(const Replica& leader, share::Now now);
  absl::StatusOr<Turn> Serve(share::SessionId session, const Replica& leader, share::Now now);
  Turn Lock(share::SessionId session, const ShareReceiver::Demand& demand, const RecordRun& run,
            Offset from, const Replica& leader, share::Now now);
  void RejectUndecodable(share::SessionId session, const RecordRun& run, const Replica& leader,
                         share::Now now);
  void ConfirmLeadership();

  ShareContext& context_;
  const PartitionId id_;
  share::SharePartition& state_;
  PartitionMembers& members_;
  const Events events_;
  RunCache runs_;
  // The high watermark at the previous call of Dispatch().
  Offset seen_high_watermark_{INT64_MAX};
  // The next check of the leadership, and the members whose records need it.
  uint64_t round_ = 1;
  std::vector<share::SessionId> unconfirmed_;
  // After a failed read, the dispatcher reports this error until the time has come.
  absl::Status read_error_;
  MonotonicTime next_read_;
  bool has_logged_rejection_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARES_RECORD_DISPATCHER_H_
