#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_JOURNAL_SPACE_RECLAIMER_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_JOURNAL_SPACE_RECLAIMER_H_

#include <cstddef>
#include <memory>
#include <set>
#include <utility>

#include "broker/journal/journal.h"
#include "broker/partition/disk/sync_runner.h"
#include "broker/partition/lifecycle/log_remover.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "common/base/executor/executor.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/shard_scope.h"

namespace conclave::broker {

// Keeps free space in the journal. Requests syncs of segments, so that the journal can overwrite
// their records, and adds files to the journal. Not thread-safe; use it on `executor`. All
// references must outlive this object. Destroy it after the executors have stopped.
class JournalSpaceReclaimer {
 public:
  // The number of logs whose segments are synced at the same time. New records of these logs wait
  // for this sync, so there must be few of them.
  static constexpr size_t kMaxSyncs = 2;

  JournalSpaceReclaimer(std::shared_ptr<journal::Journal> journal,
                        LocalPartitionRegistry& partitions, DirtyReplicaQueue& pending,
                        const LogRemover& logs, SyncRunner& io_threads, Executor& executor,
                        const ShardScope& shard)
      : journal_(std::move(journal)),
        partitions_(partitions),
        pending_(pending),
        logs_(logs),
        io_threads_(io_threads),
        executor_(executor),
        shard_(shard) {}

  // Frees or adds journal space if needed. Call this regularly, even if this shard is idle, because
  // all shards fill the same journal.
  void Update();

 private:
  void RequestSyncs();
  void AddFile();

  const std::shared_ptr<journal::Journal> journal_;
  LocalPartitionRegistry& partitions_;
  DirtyReplicaQueue& pending_;
  const LogRemover& logs_;
  SyncRunner& io_threads_;
  Executor& executor_;
  const ShardScope shard_;
  // The logs whose segments are being synced.
  std::set<PartitionId> syncing_;
  // This shard adds no file to the journal before this time.
  MonotonicTime next_file_at_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_JOURNAL_SPACE_RECLAIMER_H_
