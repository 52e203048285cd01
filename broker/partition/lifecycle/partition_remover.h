#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_PARTITION_REMOVER_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_PARTITION_REMOVER_H_

#include <functional>
#include <set>
#include <utility>

#include "broker/partition/disk/data_directory.h"
#include "broker/partition/lifecycle/checkpointer.h"
#include "broker/partition/lifecycle/log_remover.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/shard_scope.h"

namespace conclave::broker {

// Removes partitions from this shard. Not thread-safe; use it on the shard's executor.
// All references must outlive this object.
class PartitionRemover {
 public:
  // `stop_following` must end the replication from the partition's leader.
  PartitionRemover(const ShardScope& shard, const MetadataImage& image,
                   LocalPartitionRegistry& partitions, Checkpointer& checkpointer, LogRemover& logs,
                   std::function<void(const PartitionId&)> stop_following)
      : shard_(shard),
        image_(image),
        partitions_(partitions),
        checkpointer_(checkpointer),
        logs_(logs),
        stop_following_(std::move(stop_following)) {}

  // Marks the data directory as possibly offline or lost before this start. Its partitions may have
  // been reassigned with data loss meanwhile, so unassigned logs found at the start are not
  // deleted.
  void SetWasAway() { was_away_ = true; }
  // Sets whether the disk is short of space. While it is, the logs of purged topics are deleted
  // without a delay.
  void SetNeedsRoom(bool needs_room) { needs_room_ = needs_room; }
  // Sets the partitions that also had a log in another data directory at startup, each with the id
  // of that directory.
  void SetSecondLogs(std::set<std::pair<PartitionId, DirectoryId>> logs) {
    second_logs_ = std::move(logs);
  }

  // Stops leading or following the partition, and moves its log, open or damaged, to `folder`. Does
  // nothing if the partition has no log here.
  void Remove(const PartitionId& id, DataDirectory::Quarantine folder);

  // Removes a partition that the metadata does not assign to this shard.
  void RemoveUnassigned(const PartitionId& id);
  // Removes all partitions that the metadata does not assign to this shard.
  void RemoveAllUnassigned();

  // Returns where to move the log of an unassigned partition.
  DataDirectory::Quarantine FolderForUnassigned(const PartitionId& id) const;
  // Returns where to move an unassigned log that the broker has found at its start.
  DataDirectory::Quarantine FolderAtStart(const PartitionId& id) const;
  // Decides whether a log in deleted/ is deleted now, waits longer, or is kept. `is_due` is true if
  // its delay has passed.
  LogRemover::Fate FateOfDeleted(const PartitionId& id, bool is_due) const;

 private:
  bool IsAssigned(const PartitionId& id) const;
  bool HasLog(const PartitionId& id) const;

  const ShardScope shard_;
  const MetadataImage& image_;
  LocalPartitionRegistry& partitions_;
  Checkpointer& checkpointer_;
  LogRemover& logs_;
  const std::function<void(const PartitionId&)> stop_following_;
  bool was_away_ = false;
  bool needs_room_ = false;
  std::set<std::pair<PartitionId, DirectoryId>> second_logs_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_PARTITION_REMOVER_H_
