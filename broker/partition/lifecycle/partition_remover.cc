#include "broker/partition/lifecycle/partition_remover.h"

#include <algorithm>
#include <string>
#include <utility>

namespace conclave::broker {

using Folder = DataDirectory::Quarantine;

void PartitionRemover::Remove(const PartitionId& id, Folder folder) {
  std::string directory;
  bool delete_now = false;
  log::FileChange::Work prepare;
  if (Replica* replica = partitions_.FindReplica(id)) {
    stop_following_(id);
    replica->EndRole();
    replica->ProcessPending();
    prepare = replica->log().PrepareRemoval(/*must_sync=*/folder == Folder::kStray);
    directory = replica->log().directory();
    // If a reassignment was still copying this replica, nobody needs the incomplete copy, and its
    // disk space may be needed at once. The broker keeps the copy if its source has failed.
    delete_now = replica->metadata().is_being_added &&
                 FateOfDeleted(id, /*is_due=*/true) == LogRemover::Fate::kDelete;
  } else if (const DamagedLog* damaged = partitions_.FindDamagedLog(id)) {
    directory = damaged->directory;
  } else {
    return;
  }
  partitions_.Erase(id);
  checkpointer_.MarkStale(id);
  if (!directory.empty()) logs_.MoveAway(id, directory, folder, delete_now, std::move(prepare));
}

void PartitionRemover::RemoveUnassigned(const PartitionId& id) {
  if (HasLog(id)) Remove(id, FolderForUnassigned(id));
}

void PartitionRemover::RemoveAllUnassigned() {
  for (const PartitionId& id : partitions_.Ids()) {
    if (!IsAssigned(id) && HasLog(id)) Remove(id, FolderAtStart(id));
  }
}

// If the partition was moved to other brokers, they have all its records. If the metadata does not
// know the topic, or is older than the log, an operator may have made a mistake with the
// controllers. The log may then be the last copy of the records, so it must not be deleted.
Folder PartitionRemover::FolderForUnassigned(const PartitionId& id) const {
  if (image_.purged_topics().Contains(id.topic)) return Folder::kDeleted;
  const Partition* partition = image_.FindPartition(id);
  if (partition == nullptr) return Folder::kStray;
  // If the replica is in another directory of this broker, it has moved there. But if the broker is
  // registered without this directory, the controller has treated the directory as lost.
  const Broker* self = image_.FindBroker(shard_.broker);
  if (partition->HasReplica(shard_.broker) && !self->IsOnline(shard_.directory))
    return Folder::kStray;
  const Replica* replica = partitions_.FindReplica(id);
  const bool is_metadata_older =
      replica != nullptr && replica->log().last_epoch() > partition->leader_epoch;
  return is_metadata_older ? Folder::kStray : Folder::kDeleted;
}

// A recovery of the quorum may have lost the change that moved the partition to this broker. A log
// from before the recovery may then be the last copy.
Folder PartitionRemover::FolderAtStart(const PartitionId& id) const {
  const Partition* partition = image_.FindPartition(id);
  // An operator may have moved the log here by hand from the directory that the metadata names. If
  // that directory has a log, too, a crash has only interrupted the end of a move.
  const bool is_misplaced = partition != nullptr && partition->HasReplica(shard_.broker) &&
                            !second_logs_.contains({id, partition->DirectoryOn(shard_.broker)});
  if (is_misplaced || (partition != nullptr && was_away_)) return Folder::kStray;
  if (partition == nullptr || image_.recovered_from().empty()) return FolderForUnassigned(id);
  const Replica* replica = partitions_.FindReplica(id);
  const int32_t last_epoch = replica == nullptr ? 0 : replica->log().last_epoch().value();
  const bool is_older =
      last_epoch / kRecoveryEpochStep < partition->leader_epoch.value() / kRecoveryEpochStep;
  return is_older ? Folder::kStray : FolderForUnassigned(id);
}

// If the target of a move fails soon after it, the old log may be the best copy that is left.
LogRemover::Fate PartitionRemover::FateOfDeleted(const PartitionId& id, bool is_due) const {
  using Fate = LogRemover::Fate;
  if (image_.position().index == LogIndex()) return Fate::kWait;
  if (needs_room_ && image_.purged_topics().Contains(id.topic)) return Fate::kDelete;
  const Partition* partition = image_.FindPartition(id);
  // A recovery of the quorum may have lost the partition. Or the list of purged topics may be full,
  // and no longer name its topic.
  const PurgedTopics& purged = image_.purged_topics();
  if (partition == nullptr && !purged.Contains(id.topic) &&
      purged.in_order().size() < PurgedTopics::kMaxRemembered)
    return is_due ? Fate::kKeep : Fate::kWait;
  if (partition == nullptr) return is_due ? Fate::kDelete : Fate::kWait;
  if (partition->leader != kNoBroker) {
    // The leader may lack this log's records if the partition has a note, or after an election that
    // has not compared the two logs.
    if (!partition->note.empty() || partition->WasNotCompared(shard_.broker)) return Fate::kKeep;
    return is_due ? Fate::kDelete : Fate::kWait;
  }
  const bool may_return = std::ranges::any_of(partition->replicas, [&](const auto& replica) {
    const Broker* broker = image_.FindBroker(replica.broker);
    return partition->IsElectable(replica.broker) && broker != nullptr &&
           broker->IsOnline(replica.directory);
  });
  return may_return && !is_due ? Fate::kWait : Fate::kKeep;
}

bool PartitionRemover::IsAssigned(const PartitionId& id) const {
  return shard_.Holds(id, image_.FindPartition(id));
}

bool PartitionRemover::HasLog(const PartitionId& id) const {
  return partitions_.FindReplica(id) != nullptr || partitions_.FindDamagedLog(id) != nullptr;
}

}  // namespace conclave::broker
