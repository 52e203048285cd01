#ifndef CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_SENDER_H_
#define CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_SENDER_H_

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "broker/server/coordinator/inter_broker_client.h"
#include "broker/transaction/runtime_types.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Writes the marker of one transaction to its partitions and groups. It sends one request to each
// leader, and repeats it after every error (KAFKA-9749). Destroying the sender stops the retries.
//
// Not thread-safe; use it on the executor of `peers`, which must outlive it.
class MarkerSender {
 public:
  // `done` is called once, in a later task, and may destroy this object.
  MarkerSender(transaction::WriteMarkers markers, LeaderEpoch coordinator_epoch,
               InterBrokerClient& peers, std::function<void()> done);

  void Start();

  MonotonicTime started_at() const { return started_at_; }
  // Describes the latest error; empty if there was none.
  const std::string& last_error() const { return last_error_; }

 private:
  void SendToPartitions(const std::vector<PartitionId>& partitions);
  void SendToLeader(const absl::StatusOr<std::string>& leader,
                    const std::vector<PartitionId>& partitions);
  void SendToGroup(const std::string& group);
  bool IsDeleted(const PartitionId& id) const;
  std::string NameOf(const PartitionId& id) const;
  // Runs `task` later, unless this object has been destroyed by then.
  void Retry(std::function<void()> task);
  void FinishIfDone();

  // The transaction marker, and the partitions and groups to which it must still be written.
  transaction::WriteMarkers markers_;
  const LeaderEpoch coordinator_epoch_;
  InterBrokerClient& peers_;
  std::function<void()> done_;
  const MonotonicTime started_at_;
  std::string last_error_;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TRANSACTION_MARKER_SENDER_H_
