#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_JOURNAL_KEEPER_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_JOURNAL_KEEPER_H_

#include <cstddef>
#include <memory>
#include <set>
#include <utility>

#include "broker/journal/journal.h"
#include "broker/partition/disk/sync_runner.h"
#include "broker/partition/lifecycle/log_remover.h"
#include "broker/partition/replica/partition_states.h"
#include "broker/partition/replica/pending_replicas.h"
#include "common/base/executor/executor.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/shard_scope.h"

namespace conclave::broker {

// Keeps free space in the journal. Requests syncs of segments, so that the journal can overwrite
// their records, and adds files to the journal. Not thread-safe; use it on `executor`. All
// references must outlive this object. Destroy it after the executors have stopped.
class JournalKeeper {
 public:
  // The number of logs whose segments are synced at the same time. New records of these logs wait
  // for this sync, so there must be few of them.
  static constexpr size_t kMaxSyncs = 2;

  JournalKeeper(std::shared_ptr<journal::Journal> journal, PartitionStates& partitions,
                PendingReplicas& pending, const LogRemover& logs, SyncRunner& workers,
                Executor& executor, const ShardScope& shard)
      : journal_(std::move(journal)),
        partitions_(partitions),
        pending_(pending),
        logs_(logs),
        workers_(workers),
        executor_(executor),
        shard_(shard) {}

  // Call this regularly, also while only other shards write records.
  void Update();

 private:
  void RequestSyncs();
  void AddFile();

  const std::shared_ptr<journal::Journal> journal_;
  PartitionStates& partitions_;
  PendingReplicas& pending_;
  const LogRemover& logs_;
  SyncRunner& workers_;
  Executor& executor_;
  const ShardScope shard_;
  // The logs whose segments are being synced.
  std::set<PartitionId> syncing_;
  // This shard adds no file before this time.
  MonotonicTime next_file_at_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_JOURNAL_KEEPER_H_
