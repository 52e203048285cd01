#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_DAMAGED_LOG_REPAIRER_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_DAMAGED_LOG_REPAIRER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "broker/partition/disk/data_directory.h"
#include "broker/partition/disk/file_work_queue.h"
#include "broker/partition/disk/shard_run_state.h"
#include "broker/partition/lifecycle/log_remover.h"
#include "broker/partition/lifecycle/partition_remover.h"
#include "broker/partition/lifecycle/replica_opener.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/shard_scope.h"

namespace conclave::broker {

// Repairs replicas that have lost records (docs/semantics.md, section 2, "Damage"). The broker
// first reports the damage to the controller. From then on, if another replica can lead, only an
// unclean election can make the damaged replica the leader. An operator requests such an election,
// or allows it in the topic's settings, and thereby accepts that the missing records are lost. If
// another replica leads, the broker replaces the damaged log by a copy of the leader's log.
//
// Not thread-safe; use it on the shard's executor. All references must outlive this
// object.
class DamagedLogRepairer {
 public:
  struct Parts {
    std::shared_ptr<const DataDirectory> directory;
    FileSystem& fs;
    FileWorkQueue& queue;
    LocalPartitionRegistry& partitions;
    ReplicaOpener& opener;
    PartitionRemover& remover;
    LogRemover& logs;
    ShardRunState& run_state;
  };

  DamagedLogRepairer(const ShardScope& shard, const MetadataImage& image, Parts parts)
      : shard_(shard), self_(shard.broker), image_(image), parts_(std::move(parts)) {}

  // `callback` is called when an asynchronous step of Repair() has changed the state of a
  // partition.
  void SetOnOpened(std::function<void(const PartitionId&)> callback) {
    on_opened_ = std::move(callback);
  }

  // Marks a partition as damaged if its log was created here, but its directory is now missing.
  // Call this when all logs have been opened.
  void FindMissingLogs();
  // Call this instead of creating a log. Marks the partition as damaged, and returns true, if the
  // first election after a recovery of the quorum counts on this replica's records.
  bool MarkIfLostInRecovery(const PartitionId& id, const Partition& partition);

  // Removes the damaged log of a follower, or begins to open what is left of a leader's log. Does
  // nothing while the partition has no leader, or while the controller may still elect this
  // replica. If the partition has no log afterwards, the caller creates a new one.
  void Repair(const PartitionId& id, const Partition& partition);

  // Returns true if a follower with an open, damaged log must copy the leader's whole log.
  bool NeedsFullCopy(const Partition& partition, const Replica& replica) const;
  // Removes the damaged log of a follower if NeedsFullCopy() returns true for it.
  void RemoveDamagedLog(const PartitionId& id);

  // Deletes damaged logs from the quarantine if their replicas are in sync again, or not on this
  // broker any more. With `needs_room`, also deletes those whose partitions have two other in-sync
  // replicas, so that the new copy does not fill the disk.
  void DeleteReplacedLogs(bool needs_room = false);

  // The number of damaged logs that this process has begun to replace by a copy from the leader.
  uint64_t repairs() const { return repairs_; }

 private:
  // Returns true if the controller may still elect this replica in a clean election. That ends when
  // the controller has handled the report of the damage, unless no other replica can lead.
  bool IsCountedOn(const Partition& partition) const;
  // Returns the quarantine folder for a follower's damaged log that a copy from the leader
  // replaces.
  DataDirectory::Quarantine FolderForReplaced(const Partition& partition) const;
  // Opens what is left of a damaged log, although records are missing.
  void AcceptLoss(const PartitionId& id);
  std::optional<FileWorkQueue::Job> BeginOpening(const PartitionId& id);
  void OnOpened(const DamagedLog& accepted, ReplicaOpener::OpenedLog log);
  // Logs and counts that the replica `name` is copied from `leader` because of `damage`.
  void ReportRepair(const std::string& name, BrokerId leader, const std::string& damage);

  const ShardScope shard_;
  const BrokerId self_;
  const MetadataImage& image_;
  const Parts parts_;
  uint64_t repairs_ = 0;
  // The logs that AcceptLoss() is opening, and whether Repair() was called for them meanwhile.
  std::map<PartitionId, bool> opening_;
  std::function<void(const PartitionId&)> on_opened_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_DAMAGED_LOG_REPAIRER_H_
