#ifndef CONCLAVE_BROKER_SERVER_TRANSACTION_ORPHAN_TRANSACTION_ABORTER_H_
#define CONCLAVE_BROKER_SERVER_TRANSACTION_ORPHAN_TRANSACTION_ABORTER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/partition/replica_manager.h"
#include "broker/server/coordinator/inter_broker_client.h"
#include "broker/server/group/group_service.h"
#include "broker/server/transaction/peer_call_limiter.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/transaction.pb.h"

namespace conclave::broker {

// Aborts *orphans*: transactions that are open in a partition or a group of this shard, although
// their coordinator has finished them. That happens only if a log has lost a committed marker, for
// example in an unclean election or a restore. Without this class, such a transaction would hang
// for ever. It commits an orphan instead if tiered storage or a marker that a link has kept shows
// that the transaction was committed.
//
// It asks the coordinator about every transaction that is open at two successive checks.
//
// Not thread-safe; use it on the shard's executor, and destroy it after that has stopped. All
// references must outlive it.
class OrphanTransactionAborter {
 public:
  static constexpr Duration kCheckInterval = Duration::Seconds(5);

  // Returns whether tiered storage shows the producer's transaction as committed; nullopt if that
  // is not known yet.
  using HasCommitted = std::function<std::optional<bool>(const PartitionId&, ProducerId)>;

  OrphanTransactionAborter(ReplicaManager& replicas, GroupService& groups, InterBrokerClient& peers,
                           HasCommitted has_committed)
      : replicas_(replicas),
        groups_(groups),
        peers_(peers),
        has_committed_(std::move(has_committed)),
        calls_(peers.executor()) {}

  // Starts the regular checks.
  void Start();
  // The number of hanging transactions that this object has tried to abort.
  uint64_t found() const { return found_; }

 private:
  // The partitions and consumer groups in which one producer has an open transaction.
  struct Places {
    // The first offset of the transaction, by partition.
    std::set<std::pair<PartitionId, Offset>> partitions;
    // The consumer groups, each with the sequence number of the transaction that is open in it.
    std::set<std::pair<std::string, int32_t>> groups;
  };

  std::map<ProducerId, Places> FindOpen() const;
  void Check();
  // Queues a question to the producer's coordinator, unless an earlier one still waits.
  void Ask(ProducerId producer, const Places& places);
  // Ends the transaction in those `places` that the coordinator's answer does not name.
  void EndOrphans(ProducerId producer, Places places, std::map<PartitionId, Offset> last_offsets,
                  const absl::StatusOr<v1::TransactionDescription>& answer);
  // Ends the transaction, unless the producer has written to the partition after `last_offset`.
  void EndInPartition(ProducerId producer, const PartitionId& id, Offset last_offset);

  ReplicaManager& replicas_;
  GroupService& groups_;
  InterBrokerClient& peers_;
  const HasCommitted has_committed_;
  PeerCallLimiter calls_;
  // The producers whose question waits in `calls_`.
  std::set<ProducerId> waiting_;
  std::map<ProducerId, Places> at_last_check_;
  uint64_t found_ = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TRANSACTION_ORPHAN_TRANSACTION_ABORTER_H_
