#include "broker/partition/replica_manager.h"

#include <glog/logging.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/log/changes/file_change.h"
#include "broker/log/checkpoints/partition_file.h"
#include "broker/partition/disk/partition_list_file.h"
#include "broker/partition/lifecycle/log_closer.h"
#include "broker/partition/replica/replica_visitor.h"
#include "broker/partition/retention.h"
#include "common/base/error/error.h"
#include "common/data/config/deleted_topic_policy.h"
#include "common/data/feature/release.h"
#include "common/data/identity/identity.h"
#include "common/data/metadata/topic.h"
#include "common/network/rpc/replication_payloads.h"

namespace conclave::broker {
namespace {

constexpr uint64_t kLogsAreOpen = 1;

// Fails the directory when its identity file disappears. Open files stay readable after their
// removal, so an idle log would not notice that somebody has emptied the directory.
void WatchIdentityFile(FileSystem& fs, const std::string& path, Executor& executor,
                       ShardRunState& run_state) {
  executor.PostAfter(Duration::Seconds(1), [&fs, path, &executor, &run_state] {
    if (run_state.has_failed()) return;
    if (fs.Exists(path).value_or(true)) return WatchIdentityFile(fs, path, executor, run_state);
    run_state.Fail(MakeError(v1::STORAGE_ERROR, "the file ", path,
                             " is gone, so somebody has emptied or unmounted the data directory. "
                             "Mount it again, or treat the disk as lost"));
  });
}

}  // namespace

ReplicaManager::ReplicaManager(Options options, Environment environment, SharedDirectory& directory)
    : options_(std::move(options)),
      environment_(std::move(environment)),
      shared_(directory),
      directory_(directory.data),
      run_state_(*directory_,
                 [this](const absl::Status& why) {
                   environment_.on_failed(why);
                   environment_.executor.Post([this] { EndRoles(); });
                 }),
      pending_(environment_.executor,
               [this](const std::vector<PartitionId>& changed) { processor_.Process(changed); }),
      reads_(environment_.readers, environment_.executor),
      sender_({.cluster_id = options_.cluster_id, .self = self()}, partitions_, pending_, image_,
              reads_, *options_.copy_pace, delays_, environment_.executor),
      receiver_(
          {.cluster_id = options_.cluster_id,
           .self = self(),
           .shard = options_.number,
           .random = environment_.random,
           .pace = *options_.copy_pace},
          partitions_, pending_, [this](const PartitionId& id) { ReplaceDamagedLog(id); },
          environment_.transport, environment_.executor),
      isr_changes_(self(), partitions_, pending_, environment_.controllers, environment_.executor),
      disk_(directory_->path()),
      file_work_(environment_.file_threads, environment_.executor),
      changes_(partitions_, pending_, run_state_, file_work_, disk_, environment_.executor.clock()),
      logs_(directory_, options_.file_delete_delay, run_state_, file_work_, environment_.executor,
            environment_.background),
      journal_(directory_->journal(), partitions_, pending_, logs_, environment_.syncs,
               environment_.executor, options_.shard),
      processor_(partitions_, pending_, run_state_, environment_.syncs, disk_,
                 {sender_, receiver_, isr_changes_, journal_, changes_, delays_},
                 environment_.executor),
      opener_({.self = self(),
               .replica_lag_time_max = options_.replica_lag_time_max,
               .free_bytes_min = options_.free_bytes_min,
               .tail_memory = options_.tail_memory,
               .shards = options_.shard.count},
              directory_, environment_.fs, partitions_, pending_, delays_,
              environment_.executor.clock()),
      recovery_(
          *directory_, environment_.fs, opener_, run_state_, environment_.syncs,
          environment_.executor,
          [this](const DataDirectory::Found& found) { return SkipUnassignedLog(found); },
          options_.shard),
      creator_(directory_, environment_.fs,
               opener_.OptionsFor(PartitionId(), ReplicaOpener::Origin::kCreated), run_state_,
               environment_.syncs, environment_.executor, CreatorEvents()),
      checkpointer_(directory_, partitions_, pending_, run_state_, environment_.executor,
                    environment_.background, options_.shard.index),
      remover_(options_.shard, image_, partitions_, checkpointer_, logs_,
               [this](const PartitionId& id) {
                 receiver_.End(id);
                 changed_.insert(id);
               }),
      repair_(options_.shard, image_,
              {directory_, environment_.fs, file_work_, partitions_, opener_, remover_, logs_,
               run_state_}),
      reporter_(options_.shard, image_, partitions_, opener_.set_aside(), environment_.on_report),
      compactor_(
          options_.compaction, [this](MonotonicTime time) { return lease_.IsConfirmedSince(time); },
          partitions_, changes_, reads_, run_state_, opener_.space(), environment_.executor,
          environment_.background),
      lease_(partitions_, pending_, environment_.executor,
             std::bind_front(&ReplicaManager::OnLeaseChanged, this)) {
  copy_pace().SetFloor(options_.copy_floor);
  if (shared_.was_away) remover_.SetWasAway();
  remover_.SetSecondLogs(shared_.second_logs);
  logs_.SetJudge(std::bind_front(&PartitionRemover::FateOfDeleted, &remover_));
  opener_.set_aside().SetOnChange([this] { reporter_.Update(); });
  processor_.SetOnIdle([this] { CloseWhenIdle(); });
  file_work_.SetOnIdle([this] { CloseWhenIdle(); });
  changes_.SetOnTruncated(
      [this](const PartitionId& id, const absl::Status& result) { OnTruncated(id, result); });
  shared_.barrier.Watch([this] { environment_.executor.Post([this] { OnProgressOfOthers(); }); });
  logs_.SetOnMoved([this] {
    ReportProgress();
    creator_.Resume();
    if (is_serving()) repair_.DeleteReplacedLogs();
  });
  repair_.SetOnOpened(std::bind_front(&ReplicaManager::Reapply, this));
  leaderships_.apply_role = [this](const PartitionId& id) {
    if (is_serving()) Reapply(id);
  };
  checkpointer_.SetOnFinished([this] {
    creator_.Resume();
    CloseWhenIdle();
  });
  opener_.SetOnDamage([this](const PartitionId& id) {
    environment_.executor.Post([this, id] {
      // If the damaged replica is outside the ISR, it can copy the leader's log at once.
      IsReady() ? Reapply(id) : reporter_.Update();
    });
  });
}

// Replicas use memory of the opener, so they must be destroyed first.
ReplicaManager::~ReplicaManager() { partitions_.TakeReplicas(); }

void ReplicaManager::ReplaceDamagedLog(const PartitionId& id) {
  repair_.RemoveDamagedLog(id);
  ApplyPartition(id);
  reporter_.Update();
}

void ReplicaManager::OnTruncated(const PartitionId& id, const absl::Status& result) {
  roles_.OnTruncated(*partitions_.FindReplica(id), result);
  // The role may have changed meanwhile.
  ApplyPartition(id);
  const Replica* replica = partitions_.FindReplica(id);
  if (replica == nullptr || replica->follower() == nullptr) Publish();
}

void ReplicaManager::OnLeaseChanged(const std::vector<PartitionId>& changed) {
  environment_.on_unconfirmed(lease_.unconfirmed());
  changed_.insert(changed.begin(), changed.end());
  NotifyLeadershipObservers();
}

void ReplicaManager::Reapply(const PartitionId& id) {
  ApplyPartition(id);
  Publish();
}

void ReplicaManager::Publish(const MetadataDelta* delta) {
  reporter_.Update();
  ReportProgress();
  if (delta != nullptr && metadata_observer_) metadata_observer_(*delta);
  NotifyLeadershipObservers();
}

void ReplicaManager::NotifyLeadershipObservers() {
  for (const PartitionId& id : std::exchange(changed_, {})) {
    for (const auto& observer : leadership_observers_) observer(id);
  }
}

void ReplicaManager::AddMethods(MethodTable& table) {
  table.Stream<v1::FollowerMessage, replication_methods::LeaderMessage>(
      replication_methods::kReplicateWithPayloads, environment_.executor,
      [this](std::unique_ptr<ReplicationSender::Stream> stream) {
        sender_.Accept(std::move(stream));
      });
}

void ReplicaManager::SetOptions(const Options& options) {
  environment_.executor.CheckCurrent();
  logs_.SetDeletionDelay(options.file_delete_delay);
  retention_timer_.SetDelay(options.retention_check_interval);
  compactor_.SetOptions(options.compaction);
  scrubber_.SetOptions(options.scrubbing);
  copy_pace().SetFloor(options.copy_floor);
  producer_expiry_.SetLimits(options.producers.expiration, options.producers.max_entries);
  opener_.space().SetMinBytes(options.free_bytes_min);
  opener_.SetLagTimeMax(options.replica_lag_time_max);
}

// --- Recovery

void ReplicaManager::Recover(std::function<void()> done,
                             LogRecovery::OnJournalRead on_journal_read) {
  environment_.executor.CheckCurrent();
  disk_.Tick(environment_.executor.clock().Now());
  absl::Status status = logs_.FindQuarantinedLogs(options_.shard);
  if (status.ok()) status = directory_->RemoveCleanStop();
  if (!status.ok()) return run_state_.Fail(status);
  EverySecond();
  const std::string identity = JoinPath(directory_->path(), kIdentityFileName);
  if (environment_.fs.Exists(identity).value_or(false))
    WatchIdentityFile(environment_.fs, identity, environment_.executor, run_state_);
  lease_.Start();
  RefreshSetAside();
  retention_timer_.Start();
  recovery_.Start(
      [this, done = std::move(done)] {
        repair_.FindMissingLogs();
        reporter_.Update();
        done();
        if (IsReady()) ApplyAll();
      },
      std::move(on_journal_read));
}

bool ReplicaManager::SkipUnassignedLog(const DataDirectory::Found& found) {
  // Without a broker epoch, the controllers have not accepted this broker yet. Do not change its
  // data before that.
  if (!epoch_) return false;
  // The logs of unassigned partitions may occupy the file descriptors or the disk space that this
  // log needs.
  remover_.RemoveAllUnassigned();
  const PartitionId id{found.identity.topic_id, found.identity.partition};
  if (options_.shard.Holds(id, image_.FindPartition(id))) return false;
  logs_.MoveAway(id, found.directory, remover_.FolderAtStart(id));
  return true;
}

// --- Metadata

void ReplicaManager::OnMetadata(const MetadataImage& image, const MetadataDelta& delta) {
  environment_.executor.CheckCurrent();
  image_ = image;
  if (!delta.purged_topics.empty() || !delta.renamed_topics.empty()) ++step_;
  if (IsReady() && has_roles_) Apply(delta);
}

void ReplicaManager::SetBrokerEpoch(BrokerEpoch epoch) {
  environment_.executor.CheckCurrent();
  epoch_ = epoch;
  isr_changes_.SetBrokerEpoch(epoch);
  receiver_.SetBrokerEpoch(epoch);
  if (IsReady()) ApplyAll();
}

log::PartitionIdentity ReplicaManager::StoredIdentityOf(const PartitionId& id) const {
  if (const Replica* replica = partitions_.FindReplica(id)) return replica->identity();
  const DamagedLog* damaged = partitions_.FindDamagedLog(id);
  if (damaged != nullptr && !damaged->identity.topic.empty()) return damaged->identity;
  // The log is missing, and its stored name is unknown. Another topic may be stored under the
  // topic's name.
  const std::string& name = image_.FindTopicIncludingDeleted(id.topic)->name;
  const bool may_be_taken = image_.feature_level() >= kUndeleteLevel;
  return {may_be_taken ? log::UniqueTopicName(name, id.topic) : name, id.topic, id.index};
}

bool ReplicaManager::StartDirectory() {
  if (!std::exchange(has_reported_logs_, true)) {
    remover_.RemoveAllUnassigned();
    std::vector<log::PartitionIdentity> kept;
    for (const PartitionId& id : partitions_.Ids()) kept.push_back(StoredIdentityOf(id));
    shared_.start.AddShard(kept, partitions_.HasDamagedLogs());
    shared_.barrier.Reach(options_.shard.index, kLogsAreOpen);
  }
  if (!shared_.barrier.HaveAllReached(kLogsAreOpen)) return false;
  const absl::Status started = shared_.start.Finish(*epoch_);
  if (started.ok()) return true;
  if (ErrorCodeOf(started) != v1::OUT_OF_RESOURCES) {
    run_state_.Fail(started);
    return false;
  }
  LOG(ERROR) << "cannot start the journal, so the partitions are not served yet. The broker tries "
             << "again every second: " << Describe(started);
  environment_.executor.PostAfter(Duration::Seconds(1), [this] { OnProgressOfOthers(); });
  return false;
}

// A new topic may have the name of a purged topic whose logs belong to other shards. No shard may
// create a log before those logs are gone. Therefore, the start and each update that frees a name
// are steps of the barrier. A shard reaches a step when it has moved its outdated logs away.
void ReplicaManager::ReportProgress() {
  if (has_roles_ && !logs_.IsMoving() && !creator_.IsCreating())
    shared_.barrier.Reach(options_.shard.index, step_);
}

void ReplicaManager::OnProgressOfOthers() {
  if (IsReady() && !has_roles_) ApplyAll();
  creator_.Resume();
}

void ReplicaManager::ApplyAll() {
  if (!has_roles_ && !StartDirectory()) return;
  roles_.ApplyBrokers();
  if (!has_roles_) {
    remover_.RemoveAllUnassigned();
    compactor_.Start();
    has_roles_ = true;
  } else if (options_.shard.index == 0) {
    file_work_.Add(
        PartitionId(), FileWorkQueue::Lane::kRemovals,
        FileWorkQueue::Job{[&start = shared_.start, epoch = *epoch_] { start.WriteBoot(epoch); },
                           [] {}});
  }
  for (const PartitionId& id : image_.PartitionsOn(self())) ApplyPartition(id);
  repair_.DeleteReplacedLogs();
  Publish();
}

void ReplicaManager::Apply(const MetadataDelta& delta) {
  if (!delta.brokers.empty()) roles_.ApplyBrokers();
  for (const auto& [topic, name] : delta.purged_topics) DeletePartitionsOf(topic);
  for (const PartitionId& id : delta.partitions) ApplyPartition(id);
  for (const PartitionId& id : delta.bucket_changed ? image_.PartitionsOn(self()) : delta.tiers) {
    if (options_.shard.Holds(id, image_.FindPartition(id))) ApplyPartition(id);
  }
  for (const TopicId topic : delta.topic_configs) {
    const Topic* found = image_.FindTopicIncludingDeleted(topic);
    if (found == nullptr) continue;
    for (size_t i = 0; i < found->partitions.size(); ++i) {
      ApplyPartition({topic, PartitionIndex(static_cast<int32_t>(i))});
    }
  }
  repair_.DeleteReplacedLogs();
  Publish(&delta);
}

void ReplicaManager::DeletePartitionsOf(TopicId topic) {
  for (const PartitionId& id : partitions_.PartitionsOf(topic)) {
    remover_.Remove(id, remover_.FolderForUnassigned(id));
  }
}

void ReplicaManager::ApplyPartition(const PartitionId& id) {
  const Topic* topic = image_.FindTopicIncludingDeleted(id.topic);
  const Partition* partition = image_.FindPartition(id);
  if (topic == nullptr || partition == nullptr || run_state_.has_failed()) return;
  if (!options_.shard.Holds(id, partition)) return remover_.RemoveUnassigned(id);
  if (partitions_.FindDamagedLog(id) != nullptr) repair_.Repair(id, *partition);
  if (partitions_.FindDamagedLog(id) != nullptr || run_state_.has_failed()) return;
  const ReplicaHandle replica = FindForUpdate(id);
  if (!replica) {
    if (repair_.MarkIfLostInRecovery(id, *partition)) return;
    partitions_.SetCreating(id);
    return creator_.Request(id);
  }
  if (replica->topic() != topic->name) {
    replica->traffic().topic =
        topic->deletion ? std::make_shared<TopicTraffic>() : traffic().Of(topic->name);
  }
  roles_.Apply(*topic, *partition, *replica);
  changed_.insert(id);
}

// --- New logs

LogCreator::Events ReplicaManager::CreatorEvents() {
  return {
      .identity_of = [this](const PartitionId& id) { return IdentityOfNewLog(id); },
      .must_wait =
          [this](const PartitionId& id) {
            return checkpointer_.IsStale(id) || logs_.IsMoving() ||
                   !shared_.barrier.HaveAllReached(step_);
          },
      .naming =
          [this] {
            return LogNaming{image_.feature_level() >= kUndeleteLevel,
                             [purged = image_.contents().purged_topics](TopicId id) {
                               return purged->Contains(id);
                             }};
          },
      .on_created = [this](const log::PartitionIdentity& identity,
                           LogCreator::OpenedLog log) { OnLogCreated(identity, std::move(log)); },
      .on_group_created =
          [this] {
            Publish();
            CloseWhenIdle();
          }};
}

std::optional<log::PartitionIdentity> ReplicaManager::IdentityOfNewLog(const PartitionId& id) {
  const LogCreation* creation = partitions_.FindCreation(id);
  if (creation == nullptr) return std::nullopt;
  if (options_.shard.Holds(id, image_.FindPartition(id))) {
    const Topic& topic = *image_.FindTopicIncludingDeleted(id.topic);
    return log::PartitionIdentity{
        topic.deletion ? log::UniqueTopicName(topic.name, id.topic) : topic.name, id.topic,
        id.index};
  }
  if (!creation->error.ok()) logs_.DeleteUnfinishedLog(id);
  partitions_.Erase(id);
  return std::nullopt;
}

void ReplicaManager::OnLogCreated(const log::PartitionIdentity& identity,
                                  LogCreator::OpenedLog log) {
  // The broker is stopping. Its next process will find the new log.
  if (!run_state_.IsRunning()) return;
  const PartitionId id{identity.topic_id, identity.partition};
  const std::string name = log::PartitionDirectoryName(identity.topic, identity.partition);
  const absl::Status added = opener_.Add(JoinPath(directory_->path(), name), identity,
                                         std::move(log), ReplicaOpener::Origin::kCreated);
  if (ErrorCodeOf(added) == v1::OUT_OF_RESOURCES) {
    const LogCreation* creation = partitions_.FindCreation(id);
    if (creation == nullptr || creation->error.ok()) {
      LOG(ERROR) << name << ": cannot create the log. The broker tries again every second: "
                 << Describe(added);
    }
    return partitions_.SetCreationFailed(id, added);
  }
  if (!added.ok()) return run_state_.Fail(added);
  if (image_.FindTopicIncludingDeleted(id.topic) != nullptr) return ApplyPartition(id);
  // The topic was purged meanwhile.
  remover_.Remove(id, DataDirectory::Quarantine::kDeleted);
}

void ReplicaManager::RetryFailedCreations() {
  for (const PartitionId& id : partitions_.Troubled()) {
    if (partitions_.FindCreation(id) != nullptr) creator_.Request(id);
  }
}

// --- Regular work

void ReplicaManager::EverySecond() {
  disk_.Tick(environment_.executor.clock().Now(), reads_.OldestUrgentRead());
  delays_.SetTotals(reads_.finished(), traffic().TotalBytes());
  sender_.Tick();
  receiver_.Tick();
  environment_.executor.PostAfter(Duration::Seconds(1), [this] { EverySecond(); });
  if (run_state_.has_failed()) return;
  opener_.tail_budget().Tick();
  opener_.space().Refresh();
  if (!opener_.space().failure().ok()) return run_state_.Fail(opener_.space().failure());
  opener_.UpdateSegmentBudget();
  opener_.write_failures().Expire(environment_.executor.clock().Now());
  if (!opener_.set_aside().entries().empty()) RefreshSetAside();
  if (!opener_.space().Check().ok()) {
    partitions_.ForEachReplica([this](Replica& replica) {
      replica.log().ReleaseReserved();
      changes_.Offer(replica);
    });
  }
  recovery_.LogProgress();
  CheckRoomForOldLogs();
  logs_.ReviewDeletedLogs();
  if (!lease_.IsMetadataCurrent()) EndFollowerReads();
  if (run_state_.IsRunning() && has_roles_) {
    FreeUploadedSpace();
    scrubber_.Tick();
    for (const PartitionId& id : roles_.TakePostponed()) ApplyPartition(id);
    if (!changed_.empty()) Publish();
    RetryFailedCreations();
    journal_.Update();
    producer_expiry_.Tick(environment_.executor.clock().Now());
    if (reporter_.HasDamage()) reporter_.Update();
    if (!logs_.IsMoving()) checkpointer_.Tick(/*is_urgent=*/creator_.IsWaiting());
  }
}

void ReplicaManager::CheckRetention() {
  const auto apply = [this](Replica& replica) {
    if (has_roles_ && ApplyRetention(replica, image_, lease_)) pending_.Add(replica);
    return true;
  };
  VisitReplicas(partitions_, run_state_, environment_.executor, apply,
                [this] { retention_timer_.Start(); });
}

void ReplicaManager::FreeUploadedSpace() {
  const bool frees_all = space().WantsUploadedSpace();
  if (!image_.bucket().is_set() || !(frees_all || reporter_.current().needs_room)) return;
  partitions_.ForEachReplica([this, frees_all](Replica& replica) {
    // Deleted topics go first. The controller does not purge them while they are in the bucket.
    if (replica.metadata().tier.LimitsDeletion() &&
        (frees_all || image_.FindTopicById(replica.id().topic) == nullptr))
      FreeUploadedSegment(*ReplicaHandle(pending_, &replica));
  });
}

void ReplicaManager::CheckRoomForOldLogs() {
  // Without the metadata, the broker does not know the cluster's setting.
  if (image_.position().index == LogIndex()) return;
  const FreeSpaceMonitor& space = opener_.space();
  const uint64_t wanted = DeletedTopicPolicy::Of(image_.ClusterConfigs()).free_bytes_min;
  const bool is_short = space.free_bytes() < std::max(wanted, space.reserved_bytes());
  // A lack of inodes purges no deleted topic, because anybody who creates partitions can cause it.
  remover_.SetNeedsRoom(is_short || space.HasFewInodes());
  // The report makes the controller purge topics, so it needs the current settings.
  reporter_.SetShortOfSpace(is_short && lease_.IsMetadataCurrent());
  if (is_short && is_serving()) repair_.DeleteReplacedLogs(/*needs_room=*/true);
}

void ReplicaManager::EndFollowerReads() {
  partitions_.ForEachReplica([this](Replica& replica) {
    if (replica.watchers().has_readers())
      ReplicaHandle(pending_, &replica)->watchers().WakeReaders();
  });
}

void ReplicaManager::RefreshSetAside() {
  if (!run_state_.IsRunning() || std::exchange(is_refreshing_set_aside_, true)) return;
  const auto refresh = std::make_shared<log::FileChange>(opener_.set_aside().BeginRefresh());
  file_work_.Add(PartitionId(), FileWorkQueue::Lane::kBackground,
                 FileWorkQueue::Job{[refresh] { refresh->Run(); },
                                    [this, refresh] {
                                      is_refreshing_set_aside_ = false;
                                      const absl::Status listed = refresh->Finish();
                                      LOG_IF(ERROR, !listed.ok()) << "cannot " << refresh->what()
                                                                  << ": " << Describe(listed);
                                    }});
}

// --- Clean stop

void ReplicaManager::EndRoles() {
  partitions_.ForEachReplica([this](Replica& replica) {
    roles_.EndRole(replica);
    replica.ProcessPending();
    changed_.insert(replica.id());
  });
  NotifyLeadershipObservers();
}

void ReplicaManager::Close(OnClosed done) {
  environment_.executor.CheckCurrent();
  run_state_.BeginClosing();
  on_closed_ = std::move(done);
  EndRoles();
  CloseWhenIdle();
}

void ReplicaManager::CloseWhenIdle() {
  if (!on_closed_ || run_state_.has_failed() || processor_.HasRunningSyncs() ||
      checkpointer_.IsRunning() || creator_.IsCreating() || !file_work_.IsIdle()) {
    return;
  }
  auto closed = std::exchange(on_closed_, nullptr);
  if (!has_roles_) return closed(CloseUnused());
  const auto closer = std::make_shared<LogCloser>(directory_, partitions_, checkpointer_,
                                                  environment_.syncs, environment_.executor);
  closer->Close([closer, closed = std::move(closed), epoch = *epoch_](const absl::Status& status) {
    status.ok() ? closed(epoch) : closed(status);
  });
}

absl::StatusOr<BrokerEpoch> ReplicaManager::CloseUnused() const {
  if (!directory_->clean_stop() || partitions_.HasDamagedLogs()) {
    return MakeError(
        v1::NOT_READY,
        "the broker was stopped before it was ready, so its next start checks all logs");
  }
  return epoch_.value_or(*directory_->clean_stop());
}

}  // namespace conclave::broker
