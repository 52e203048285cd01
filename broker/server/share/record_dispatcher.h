#ifndef CONCLAVE_BROKER_SERVER_SHARE_RECORD_DISPATCHER_H_
#define CONCLAVE_BROKER_SERVER_SHARE_RECORD_DISPATCHER_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/leadership/leadership.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/share/bucket_read_order.h"
#include "broker/server/share/share_context.h"
#include "broker/server/share/share_delivery_target.h"
#include "broker/server/share/share_partition_members.h"
#include "broker/server/share/share_read_cache.h"
#include "broker/server/share/share_read_result.h"
#include "broker/server/share/share_record_reader.h"
#include "broker/share/share_partition.h"
#include "broker/share/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Reads the records of one share partition, and locks them for the waiting members round-robin.
//
// A leader that has been replaced must deliver nothing, because a member may already have accepted
// the same records at the new leader. Records are therefore sent only after the replicas have
// confirmed the leadership.
//
// A retry that is only in the bucket holds up no other record, even if its read hangs or fails.
//
// Not thread-safe; use it on the shard's executor.
class RecordDispatcher {
 public:
  // Neither callback may destroy the dispatcher.
  struct Events {
    // Asks the owner to call Dispatch() again.
    std::function<void()> on_change;
    // Called if the replicas do not confirm that this broker still leads. The owner must then close
    // the share partition.
    std::function<void(const absl::Status&)> on_failure;
  };

  // `reads` names the partition, the group and the isolation level. The references must outlive
  // this object. Destroy `leadership` and the dispatcher in the same executor task.
  RecordDispatcher(ShareContext& context, Leadership& leadership,
                   const ShareRecordReader::Options& reads, share::SharePartition& state,
                   SharePartitionMembers& members, Events events)
      : leadership_(leadership),
        id_(reads.id),
        state_(state),
        members_(members),
        events_(std::move(events)),
        runs_(context, reads, events_.on_change) {}

  // Tries once to lock records for each waiting member.
  void Dispatch(const Replica& leader, share::Now now);
  void DropUnusedRuns() { runs_.DropUnused(); }
  // Returns why a waiting record cannot be read; empty if no such record is known.
  const std::string& problem() const { return problem_; }

 private:
  enum class Turn { kMustWait, kServed, kWantsNothing };

  void ServeWaiting(const Replica& leader, share::Now now);
  absl::StatusOr<Turn> Serve(share::SessionId session, const Replica& leader, share::Now now);
  // Serves a retry below `end`, which only the bucket has. Returns kMustWait if none is ready.
  Turn ServeFromBucket(share::SessionId session, const ShareDeliveryTarget::Demand& demand,
                       Offset end, const Replica& leader, share::Now now);
  absl::StatusOr<Turn> ReadAndLock(share::SessionId session,
                                   const ShareDeliveryTarget::Demand& demand, Offset from,
                                   ShareReadCache::Purpose purpose, const Replica& leader,
                                   share::Now now);
  Turn Lock(share::SessionId session, const ShareDeliveryTarget::Demand& demand,
            const ShareReadResult& run, Offset from, const Replica& leader, share::Now now);
  void RejectUndecodable(share::SessionId session, const ShareReadResult& run,
                         const Replica& leader, share::Now now);
  void ConfirmLeadership();

  Leadership& leadership_;
  const PartitionId id_;
  share::SharePartition& state_;
  SharePartitionMembers& members_;
  const Events events_;
  ShareReadCache runs_;
  // The high watermark at the previous call of Dispatch().
  Offset seen_high_watermark_{INT64_MAX};
  // The sequence number of the next check that this broker still leads the partition. The sessions
  // in `unconfirmed_` may send their records only after that check.
  uint64_t round_ = 1;
  std::vector<share::SessionId> unconfirmed_;
  // The leader epoch and the error of the last such check that has failed.
  std::optional<std::pair<LeaderEpoch, absl::Status>> failure_;
  // After a failed read, the dispatcher reports this error until `next_read_`.
  absl::Status read_error_;
  MonotonicTime next_read_;
  BucketReadOrder bucket_order_;
  // The offset and the description of the last failed read, while that record waits.
  Offset unreadable_;
  std::string problem_;
  bool has_logged_rejection_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_RECORD_DISPATCHER_H_
