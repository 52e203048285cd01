#include "broker/partition/lifecycle/damaged_log_repairer.h"

#include <glog/logging.h>

#include <string>

#include "absl/strings/str_cat.h"
#include "broker/log/segments/log_damage.h"
#include "common/base/error/error.h"
#include "common/data/metadata/first_election.h"
#include "common/data/metadata/partition_tier.h"

namespace conclave::broker {

bool DamagedLogRepairer::IsCountedOn(const Partition& partition) const {
  return partition.IsElectable(shard_.MemberIn(partition));
}

// Marks partitions with a missing log as damaged, even if their topics were deleted while the
// broker was stopped. PartitionRemover::RemoveAllUnassigned() removes them later.
void DamagedLogRepairer::FindMissingLogs() {
  for (const DataDirectory::Missing& missing : parts_.directory->missing()) {
    const PartitionId id{missing.identity.topic_id, missing.identity.partition};
    if (!shard_.Owns(id) || parts_.partitions.FindReplica(id) != nullptr ||
        parts_.partitions.FindDamagedLog(id) != nullptr) {
      continue;
    }
    parts_.partitions.SetDamaged({missing.identity, "", missing.why, std::nullopt});
  }
  for (const auto& [key, high_watermark] : parts_.directory->high_watermarks()) {
    const PartitionId id{key.topic_id, key.partition};
    if (high_watermark == Offset(0) || !shard_.Owns(id) ||
        parts_.partitions.FindReplica(id) != nullptr ||
        parts_.partitions.FindDamagedLog(id) != nullptr) {
      continue;
    }
    parts_.partitions.SetDamaged(
        {{"", id.topic, id.index},
         "",
         absl::StrCat("its directory is missing in ", parts_.directory->path(),
                      ", although it had committed records up to offset ", high_watermark.value()),
         std::nullopt});
  }
}

// The changes that the recovery has lost may have moved the log to another directory or broker.
bool DamagedLogRepairer::MarkIfLostInRecovery(const PartitionId& id, const Partition& partition) {
  const BrokerId member = shard_.MemberIn(partition);
  if (!AwaitsFirstElection(image_, partition) || !partition.HasStoppedUncleanly(member) ||
      partition.WasNotCompared(member) || parts_.partitions.FindCreation(id) != nullptr)
    return false;
  parts_.partitions.SetDamaged(
      {{"", id.topic, id.index},
       "",
       absl::StrCat("the recovered metadata expects its log in ", parts_.directory->path(),
                    ", but it is not there. Look for it with 'conclave broker list-stray'"),
       std::nullopt});
  return true;
}

void DamagedLogRepairer::Repair(const PartitionId& id, const Partition& partition) {
  if (const auto opening = opening_.find(id); opening != opening_.end()) {
    opening->second = true;
    return;
  }
  if (partition.leader == kNoBroker) return;
  const DamagedLog damaged = *parts_.partitions.FindDamagedLog(id);
  const std::string name =
      log::PartitionDirectoryName(image_.FindTopicIncludingDeleted(id.topic)->name, id.index);
  const BrokerId member = shard_.MemberIn(partition);
  if (partition.leader != member) {
    if (IsCountedOn(partition)) return;
    // If a reassignment has just added this replica, it has lost nothing: the files of the data
    // directory still mention an earlier replica, which was moved away.
    if (!partition.IsBeingAdded(member) && !IsFutureId(member)) {
      ReportRepair(name, partition.leader,
                   damaged.damage ? log::DescribeDamage(*damaged.damage) : damaged.what);
    }
    return parts_.remover.Remove(id, FolderForReplaced(partition));
  }
  // The controller knows about the damage, so only an unclean election can have made this replica
  // the leader.
  LOG(WARNING) << name << ": is the leader although records are lost, because an unclean election "
               << "has chosen this replica: " << damaged.what;
  if (damaged.directory.empty()) {
    parts_.remover.Remove(id, DataDirectory::Quarantine::kDamaged);
  } else {
    AcceptLoss(id);
  }
}

void DamagedLogRepairer::AcceptLoss(const PartitionId& id) {
  opening_.try_emplace(id, false);
  parts_.queue.Add(id, FileWorkQueue::Lane::kBackground,
                   FileWorkQueue::Begin([this, id] { return BeginOpening(id); }));
}

std::optional<FileWorkQueue::Job> DamagedLogRepairer::BeginOpening(const PartitionId& id) {
  const DamagedLog* damaged = parts_.partitions.FindDamagedLog(id);
  if (damaged == nullptr || !parts_.run_state.IsRunning()) {
    opening_.erase(id);
    return std::nullopt;
  }
  const DamagedLog accepted = *damaged;
  auto open = parts_.opener.OptionsFor(id, ReplicaOpener::Origin::kLossAccepted);
  if (const PartitionTier tier{.pointer = image_.bucket().PointerOf(id)}; tier.HasRecords())
    open.bucket_end = tier.end();
  const auto opened = std::make_shared<ReplicaOpener::OpenedLog>();
  return FileWorkQueue::Job{[data = parts_.directory, fs = &parts_.fs,
                             directory = accepted.directory, opened, open]() mutable {
                              open.quarantine_directory = data->PathForLostSegments(open.id);
                              *opened = log::PartitionLog::Open(*fs, directory, std::move(open));
                            },
                            [this, accepted, opened] { OnOpened(accepted, std::move(*opened)); }};
}

void DamagedLogRepairer::OnOpened(const DamagedLog& accepted, ReplicaOpener::OpenedLog log) {
  const PartitionId id{accepted.identity.topic_id, accepted.identity.partition};
  const bool has_metadata_changed = opening_.extract(id).mapped();
  // The partition may have been removed meanwhile.
  if (!parts_.run_state.IsRunning() || parts_.partitions.FindDamagedLog(id) == nullptr) return;
  const absl::Status added = parts_.opener.Add(
      accepted.directory, accepted.identity, std::move(log), ReplicaOpener::Origin::kLossAccepted);
  // There are too few file descriptors or too little space. The next change of the partition's
  // metadata starts another attempt.
  LOG_IF(ERROR, !added.ok()) << accepted.directory
                             << ": cannot open what is left of the log: " << Describe(added);
  const DamagedLog* next = parts_.partitions.FindDamagedLog(id);
  // If this attempt has found damage, too, try again only if it begins at an earlier offset than
  // before, so that the attempts end.
  const bool is_earlier =
      added.ok() && next != nullptr && next->damage &&
      (!accepted.damage || next->damage->first_missing < accepted.damage->first_missing);
  if (next == nullptr || is_earlier || has_metadata_changed) on_opened_(id);
}

// If the partition has a note, its leader may lack records, for example after an unclean election.
// The same holds if the leader was elected without a comparison with this replica. The log of this
// replica may have some of these records, so it must not be deleted.
DataDirectory::Quarantine DamagedLogRepairer::FolderForReplaced(const Partition& partition) const {
  const bool may_have_more = !partition.note.empty() || partition.WasNotCompared(self_);
  return may_have_more ? DataDirectory::Quarantine::kStray : DataDirectory::Quarantine::kDamaged;
}

bool DamagedLogRepairer::NeedsFullCopy(const Partition& partition, const Replica& replica) const {
  return replica.damage() && partition.leader != kNoBroker &&
         partition.leader != shard_.MemberIn(partition) && !IsCountedOn(partition);
}

void DamagedLogRepairer::RemoveDamagedLog(const PartitionId& id) {
  const Partition* partition = image_.FindPartition(id);
  const Replica* replica = parts_.partitions.FindReplica(id);
  // If the damaged records have been deleted meanwhile, the replica keeps its log.
  if (partition == nullptr || replica == nullptr || !NeedsFullCopy(*partition, *replica)) return;
  ReportRepair(replica->name(), partition->leader, *replica->damage(/*with_advice=*/false));
  parts_.remover.Remove(id, FolderForReplaced(*partition));
}

void DamagedLogRepairer::ReportRepair(const std::string& name, BrokerId leader,
                                      const std::string& damage) {
  ++repairs_;
  LOG(WARNING) << name << ": this replica is damaged. It copies all records from broker " << leader
               << " by itself. Check the disk and the kernel's log. The damage was: " << damage;
}

void DamagedLogRepairer::DeleteReplacedLogs(bool needs_room) {
  parts_.logs.DeleteReplacedLogs([this, needs_room](const PartitionId& id) {
    const Partition* partition = image_.FindPartition(id);
    // If the metadata has only forgotten the partition, this log may be its last copy.
    if (partition == nullptr) return image_.purged_topics().Contains(id.topic);
    // If a leader was elected without a comparison with this replica, the old log must move to
    // stray/ now. The metadata forgets that fact when the replica joins the ISR.
    if (!partition->HasReplica(self_) || partition->WasNotCompared(self_)) return true;
    const size_t others = partition->isr.size() - (partition->InIsr(self_) ? 1 : 0);
    if (needs_room && partition->leader != kNoBroker && others >= 2) return true;
    if (!shard_.IsAssigned(id, partition)) return partition->InIsr(self_);
    const Replica* replica = parts_.partitions.FindReplica(id);
    return partition->InIsr(self_) && replica != nullptr && !replica->damage();
  });
}

}  // namespace conclave::broker
