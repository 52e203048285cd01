#ifndef CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_SENDER_H_
#define CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_SENDER_H_

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/server/coordinator/inter_broker_client.h"
#include "broker/server/transaction/peer_call_limiter.h"
#include "broker/transaction/runtime_types.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/internal/transaction_peer.pb.h"

namespace conclave::broker {

// Writes the marker of one transaction to its partitions and groups. It sends one request to each
// leader, and repeats it after every error (KAFKA-9749). Destroying the sender stops the retries.
// The requests wait in `limiter`, in the queues of `owner`, the user of the transactional id.
//
// Not thread-safe; use it on the executor of `peers`. All references must outlive it.
class MarkerSender {
 public:
  // `done` is called once, in a later task, and may destroy this object.
  MarkerSender(transaction::WriteMarkers markers, LeaderEpoch coordinator_epoch, std::string owner,
               InterBrokerClient& peers, PeerCallLimiter& limiter, std::function<void()> done);

  void Start();

  MonotonicTime started_at() const { return started_at_; }
  // Describes the latest error; empty if there was none.
  const std::string& last_error() const { return last_error_; }

 private:
  using Finish = PeerCallLimiter::Finish;

  void SendToPartitions(const std::vector<PartitionId>& partitions, bool is_retry);
  void SendToGroup(const std::string& group, bool is_retry);
  // Runs `call` when the limiter allows it, unless this object has been destroyed by then.
  template <class Call>
  void Enqueue(const std::string& endpoint, bool is_retry, size_t weight, Call call);
  void CallLeader(const std::vector<PartitionId>& partitions, const Finish& finish);
  void CallCoordinator(const std::string& group, const Finish& finish);
  // Stops tracking the partitions in which `response` confirms the marker. Returns the partitions
  // that need a retry.
  std::vector<PartitionId> RemoveWritten(const std::vector<PartitionId>& partitions,
                                         const absl::StatusOr<v1::WriteMarkersResponse>& response);
  // Returns the address of the partition's leader; empty if it has none.
  std::string EndpointOf(const PartitionId& id) const;
  bool IsDeleted(const PartitionId& id) const;
  std::string NameOf(const PartitionId& id) const;
  Duration RetryPause() const;
  // Runs `task` after RetryPause(), unless this object has been destroyed by then.
  void Retry(std::function<void()> task);
  void FinishIfDone();

  // The transaction marker, and the partitions and groups to which it must still be written.
  transaction::WriteMarkers markers_;
  const LeaderEpoch coordinator_epoch_;
  const std::string owner_;
  InterBrokerClient& peers_;
  PeerCallLimiter& limiter_;
  std::function<void()> done_;
  const MonotonicTime started_at_;
  std::string last_error_;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_SENDER_H_
