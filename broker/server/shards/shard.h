#ifndef CONCLAVE_BROKER_SERVER_SHARDS_SHARD_H_
#define CONCLAVE_BROKER_SERVER_SHARDS_SHARD_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>

#include "broker/partition/reads/read_budget.h"
#include "broker/partition/replica_set.h"
#include "broker/partition/streams/copy_pace.h"
#include "broker/server/bucket/bucket_service.h"
#include "broker/server/coordinators/coordinator_memory.h"
#include "broker/server/coordinators/peer_caller.h"
#include "broker/server/fetch/fetch_service.h"
#include "broker/server/groups/group_service.h"
#include "broker/server/links/shard_links.h"
#include "broker/server/services/delete_records_service.h"
#include "broker/server/services/produce_service.h"
#include "broker/server/services/recompression_queue.h"
#include "broker/server/services/verification_queue.h"
#include "broker/server/shards/directory_setup.h"
#include "broker/server/tiers/shard_tiers.h"
#include "broker/server/transactions/marker_service.h"
#include "broker/server/transactions/orphan_finder.h"
#include "broker/server/transactions/transaction_service.h"
#include "common/base/budget/memory_share.h"
#include "common/data/config/broker_config.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/server.h"

namespace conclave::broker {

class ShareService;

// A part of a broker's partitions, all in one data directory, with the services that use them. One
// executor runs all of it.
//
// Not thread-safe; use it on executor(). All references must outlive it. Destroy it after all
// executors have stopped.
class Shard {
 public:
  // Returns a caller for the active controller, with responses on the executor. The function
  // returns the metadata of the shard.
  using ControllerCallers = std::function<std::unique_ptr<FailoverCaller>(
      Executor&, std::function<const MetadataImage&()>)>;
  // What all shards of a broker have in common.
  struct Context {
    const BrokerConfig& config;
    ClusterId cluster_id;
    Transport& transport;
    Random random;
    ControllerCallers controllers;
    BucketService& bucket;
    SourceAccess& sources;
    CoordinatorMemory& coordinator_memory;
    // The number of shards. A budget that the shards do not share is divided by this number.
    int shards = 0;
    // See ProducerExpiry::Options::all_entries.
    std::shared_ptr<std::atomic<int64_t>> producer_entries =
        std::make_shared<std::atomic<int64_t>>();
    std::shared_ptr<CopyPace> copy_pace = std::make_shared<CopyPace>();
    std::shared_ptr<ReadBudget> read_budget = std::make_shared<ReadBudget>();
    // See ShardTiers.
    std::shared_ptr<std::atomic<size_t>> upload_bytes = std::make_shared<std::atomic<size_t>>();
    // See TailMemoryOf().
    MemoryShare tail_memory{0};
  };
  // Returns the memory in which a broker with `shards` shards keeps its newest batches.
  static MemoryShare TailMemoryOf(const BrokerConfig& config, int shards);
  // The state of the shard that must be polled, because no event reports its changes.
  struct Condition {
    uint64_t free_bytes = 0;
    uint64_t reserved_bytes = 0;
    // See FreeSpace::Check() and WriteFailures::Check().
    absl::Status space;
    absl::Status writes;
    std::set<BrokerId> unreachable_leaders;
  };
  // All are called on executor(); see ReplicaSet::Environment.
  struct Events {
    std::function<void(const absl::Status&)> on_failed;
    std::function<void(const ReplicaReport&)> on_report;
    std::function<void(const std::set<PartitionId>&)> on_unconfirmed;
    // Called every second.
    std::function<void(const Condition&)> on_condition;
  };

  // `number` counts the shards of all directories.
  Shard(const Context& context, int number, const ShardScope& scope, const DirectorySetup& setup,
        SharedDirectory& directory, const Events& events);
  ~Shard();

  // Adds the operations for clients. Those for other brokers are in replicas().
  void AddMethods(MethodTable& table);
  // See ReplicaSet::Recover().
  void Start(std::function<void()> done, LogRecovery::OnJournalRead on_journal_read);

  // Applies the settings that can change at run time.
  void SetConfig(const BrokerConfig& config);

  // These two are thread-safe.
  int number() const { return number_; }
  Executor& executor() const { return executor_; }

  ReplicaSet& replicas() { return replicas_; }
  const GroupService& groups() const { return groups_; }
  const RecompressionQueue& recompressions() const { return recompressions_; }
  const FetchService& fetches() const { return fetch_; }
  const TransactionService& transactions() const { return transactions_; }
  const OrphanFinder& orphans() const { return orphans_; }
  const ShardTiers& tiers() const { return tiers_; }
  const ShardLinks& links() const { return links_; }
  Condition CurrentCondition() const;

 private:
  void ReportCondition();

  const int number_;
  // The number of shards of the broker.
  const int count_;
  Executor& executor_;
  const std::function<void(const Condition&)> on_condition_;
  const std::unique_ptr<FailoverCaller> controllers_;
  ReplicaSet replicas_;
  PeerCaller peers_;
  VerificationQueue verifications_;
  RecompressionQueue recompressions_;
  ProduceService produce_;
  FetchService fetch_;
  DeleteRecordsService delete_records_;
  GroupService groups_;
  TransactionService transactions_;
  MarkerService markers_;
  OrphanFinder orphans_;
  ShardTiers tiers_;
  ShardLinks links_;
  const std::unique_ptr<ShareService> shares_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARDS_SHARD_H_
