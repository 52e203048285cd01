#ifndef CONCLAVE_BROKER_SERVER_SHARDS_SHARD_H_
#define CONCLAVE_BROKER_SERVER_SHARDS_SHARD_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>

#include "broker/partition/reads/read_memory_limiter.h"
#include "broker/partition/replica_manager.h"
#include "broker/partition/replication/catch_up_rate_controller.h"
#include "broker/server/bucket/bucket_service.h"
#include "broker/server/bucket/upload/upload_scheduler.h"
#include "broker/server/coordinator/coordinator_memory.h"
#include "broker/server/coordinator/inter_broker_client.h"
#include "broker/server/fetch/fetch_service.h"
#include "broker/server/group/group_service.h"
#include "broker/server/link/mirror_manager.h"
#include "broker/server/services/delete_records_service.h"
#include "broker/server/services/produce_service.h"
#include "broker/server/services/recompression_queue.h"
#include "broker/server/services/transaction_verifier.h"
#include "broker/server/shards/directory_setup.h"
#include "broker/server/transaction/marker_service.h"
#include "broker/server/transaction/orphan_transaction_aborter.h"
#include "broker/server/transaction/transaction_service.h"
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
  // Creates a caller for the active controller. Its responses arrive on the given executor. The
  // second argument returns the metadata of the shard.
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
    SourceClientFactory& sources;
    CoordinatorMemory& coordinator_memory;
    // The number of shards. A budget that the shards do not share is divided by this number.
    int shards = 0;
    // Counts the producer state entries of all shards, so that ProducerExpiry can limit them.
    std::shared_ptr<std::atomic<int64_t>> producer_entries =
        std::make_shared<std::atomic<int64_t>>();
    std::shared_ptr<CatchUpRateController> copy_pace = std::make_shared<CatchUpRateController>();
    std::shared_ptr<ReadMemoryLimiter> read_budget = std::make_shared<ReadMemoryLimiter>();
    // The bytes of memory that all shards together hold for uploads to tiered storage.
    std::shared_ptr<std::atomic<size_t>> upload_bytes = std::make_shared<std::atomic<size_t>>();
    // The memory budget for caching the newest batches; see TailMemoryOf().
    MemoryShare tail_memory{0};
  };
  // Returns the memory budget for caching the newest batches, for a broker with `shards` shards.
  static MemoryShare TailMemoryOf(const BrokerConfig& config, int shards);
  // The state of the shard that must be polled, because no event reports its changes.
  struct Condition {
    uint64_t free_bytes = 0;
    uint64_t reserved_bytes = 0;
    // `space` is an error while disk space is low. `writes` is an error while disk writes fail.
    absl::Status space;
    absl::Status writes;
    std::set<BrokerId> unreachable_leaders;
  };
  // The callbacks to the shard's owner. All run on executor(); see ReplicaManager::Environment.
  struct Events {
    std::function<void(const absl::Status&)> on_failed;
    std::function<void(const ReplicaReport&)> on_report;
    std::function<void(const std::set<PartitionId>&)> on_unconfirmed;
    // Receives the shard's current Condition, such as its free disk space, every second.
    std::function<void(const Condition&)> on_condition;
  };

  // `number` is the index of this shard among all shards of the broker.
  Shard(const Context& context, int number, const ShardScope& scope, const DirectorySetup& setup,
        SharedDirectory& directory, const Events& events);
  ~Shard();

  // Registers the request handlers for clients. replicas() has the handlers for other brokers.
  void AddMethods(MethodTable& table);
  // Opens and recovers the shard's logs. Calls `done` when each log is open or known to be damaged.
  void Start(std::function<void()> done, LogRecovery::OnJournalRead on_journal_read);

  // Applies the settings that can change at run time.
  void SetConfig(const BrokerConfig& config);

  // number() and executor() are thread-safe.
  int number() const { return number_; }
  Executor& executor() const { return executor_; }

  ReplicaManager& replicas() { return replicas_; }
  const GroupService& groups() const { return groups_; }
  const RecompressionQueue& recompressions() const { return recompressions_; }
  const FetchService& fetches() const { return fetch_; }
  const TransactionService& transactions() const { return transactions_; }
  const OrphanTransactionAborter& orphans() const { return orphans_; }
  const UploadScheduler& tiers() const { return tiers_; }
  const MirrorManager& links() const { return links_; }
  Condition CurrentCondition() const;

 private:
  void ReportCondition();

  const int number_;
  // The number of shards of the broker.
  const int count_;
  Executor& executor_;
  const std::function<void(const Condition&)> on_condition_;
  const std::unique_ptr<FailoverCaller> controllers_;
  ReplicaManager replicas_;
  InterBrokerClient peers_;
  TransactionVerifier verifications_;
  RecompressionQueue recompressions_;
  ProduceService produce_;
  FetchService fetch_;
  DeleteRecordsService delete_records_;
  GroupService groups_;
  TransactionService transactions_;
  MarkerService markers_;
  OrphanTransactionAborter orphans_;
  UploadScheduler tiers_;
  MirrorManager links_;
  const std::unique_ptr<ShareService> shares_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARDS_SHARD_H_
