#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_PARTITION_REMOVER_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_PARTITION_REMOVER_H_

#include <functional>
#include <set>
#include <utility>

#include "broker/partition/disk/data_directory.h"
#include "broker/partition/lifecycle/checkpointer.h"
#include "broker/partition/lifecycle/log_remover.h"
#include "broker/partition/replica/partition_states.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/shard_scope.h"

namespace conclave::broker {

// Removes partitions from this shard. Not thread-safe; use it on the shard's executor.
// All references must outlive this object.
class PartitionRemover {
 public:
  // `stop_following` must end the replication from the partition's leader.
  PartitionRemover(const ShardScope& shard, const MetadataImage& image, PartitionStates& partitions,
                   Checkpointer& checkpointer, LogRemover& logs,
                   std::function<void(const PartitionId&)> stop_following)
      : shard_(shard),
        image_(image),
        partitions_(partitions),
        checkpointer_(checkpointer),
        logs_(logs),
        stop_following_(std::move(stop_following)) {}

  // Records that the directory may have been offline or lost. An operator may have given up its
  // records in that time, so the remover keeps the unassigned logs that it finds at the start.
  void SetWasAway() { was_away_ = true; }
  // While the disk needs room, the logs of purged topics are deleted without a delay.
  void SetNeedsRoom(bool needs_room) { needs_room_ = needs_room; }
  // See SharedDirectory::second_logs.
  void SetSecondLogs(std::set<std::pair<PartitionId, DirectoryId>> logs) {
    second_logs_ = std::move(logs);
  }

  // Ends the role of the partition and moves its log, open or damaged, to `folder`. Does nothing if
  // the partition has no log here.
  void Remove(const PartitionId& id, DataDirectory::Quarantine folder);

  // Removes a partition that the metadata does not assign to this shard.
  void RemoveUnassigned(const PartitionId& id);
  // Removes all partitions that the metadata does not assign to this shard.
  void RemoveAllUnassigned();

  // Returns where to move the log of an unassigned partition.
  DataDirectory::Quarantine FolderForUnassigned(const PartitionId& id) const;
  // Returns where to move an unassigned log that the broker has found at its start.
  DataDirectory::Quarantine FolderAtStart(const PartitionId& id) const;
  // Decides about a log in deleted/. `is_due` is true if its delay has passed.
  LogRemover::Fate FateOfDeleted(const PartitionId& id, bool is_due) const;

 private:
  bool IsAssigned(const PartitionId& id) const;
  bool HasLog(const PartitionId& id) const;

  const ShardScope shard_;
  const MetadataImage& image_;
  PartitionStates& partitions_;
  Checkpointer& checkpointer_;
  LogRemover& logs_;
  const std::function<void(const PartitionId&)> stop_following_;
  bool was_away_ = false;
  bool needs_room_ = false;
  std::set<std::pair<PartitionId, DirectoryId>> second_logs_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_PARTITION_REMOVER_H_
