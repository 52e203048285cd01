#include "broker/partition/replica_set.h"

#include <glog/logging.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/log/small_files/partition_file.h"
#include "broker/partition/metadata_update.h"
#include "broker/partition/replica/replica_visitor.h"
#include "common/error/error.h"
#include "common/metadata/offsets_topic.h"
#include "common/rpc/replication_methods.h"

namespace conclave::broker {
namespace {

std::map<BrokerId, replication::LeaderReplica::BrokerInfo> BrokersOf(const MetadataImage& image) {
  std::map<BrokerId, replication::LeaderReplica::BrokerInfo> brokers;
  for (const auto& [id, broker] : image.brokers())
    brokers[id] = {broker.epoch, broker.IsEligible(), broker.cannot_write};
  return brokers;
}

}  // namespace

ReplicaSet::ReplicaSet(Options options, Environment environment,
                       std::unique_ptr<DataDirectory> directory)
    : options_(std::move(options)),
      environment_(std::move(environment)),
      directory_(std::move(directory)),
      run_state_(*directory_, environment_.on_fatal),
      pending_(environment_.executor,
               [this](const std::vector<PartitionId>& changed) { processor_.Process(changed); }),
      reads_(environment_.readers, environment_.executor),
      sender_({.cluster_id = options_.cluster_id, .self = options_.self}, partitions_, pending_,
              image_, reads_, environment_.executor),
      receiver_(
          {.cluster_id = options_.cluster_id, .self = options_.self, .random = environment_.random},
          partitions_, pending_, [this](const PartitionId& id) { ReplaceDamagedLog(id); },
          environment_.transport, environment_.executor),
      isr_changes_(options_.self, partitions_, pending_, environment_.controllers,
                   environment_.executor),
      file_work_(environment_.file_workers, environment_.executor),
      changes_(partitions_, pending_, run_state_, file_work_, disk_, environment_.executor.clock()),
      logs_(directory_, options_.file_delete_delay, run_state_, file_work_, environment_.executor,
            environment_.background),
      journal_(directory_->journal(), partitions_, pending_, logs_, environment_.syncs,
               environment_.executor),
      processor_(partitions_, pending_, run_state_, environment_.syncs, disk_,
                 {sender_, receiver_, isr_changes_, journal_, changes_}, environment_.executor),
      opener_({.self = options_.self,
               .replica_lag_time_max = options_.replica_lag_time_max,
               .free_bytes_min = options_.free_bytes_min,
               .tail_bytes = options_.tail_bytes},
              directory_, environment_.fs, partitions_, pending_, environment_.executor.clock()),
      recovery_(*directory_, environment_.fs, opener_, run_state_, environment_.syncs,
                environment_.executor,
                [this](const DataDirectory::Found& found) { return SkipUnassignedLog(found); }),
      creator_(directory_, environment_.fs,
               opener_.OptionsFor(PartitionId(), ReplicaOpener::Origin::kCreated), run_state_,
               environment_.syncs, environment_.executor, CreatorEvents()),
      checkpointer_(directory_, partitions_, pending_, run_state_, environment_.executor,
                    environment_.background),
      remover_(options_.self, image_, partitions_, checkpointer_, logs_,
               [this](const PartitionId& id) { receiver_.End(id); }),
      repair_(options_.self, image_,
              {directory_, environment_.fs, file_work_, partitions_, opener_, remover_, logs_,
               run_state_}),
      reporter_(options_.self, image_, partitions_, opener_.set_aside(), environment_.on_report),
      compactor_(options_.compaction, partitions_, changes_, reads_, run_state_, opener_.space(),
                 environment_.executor, environment_.background),
      lease_(partitions_, pending_, environment_.executor, [this] { OnLeaseChanged(); }) {
  opener_.set_aside().SetOnChange([this] { reporter_.Update(); });
  processor_.SetOnIdle([this] { CloseWhenIdle(); });
  file_work_.SetOnIdle([this] { CloseWhenIdle(); });
  changes_.SetOnTruncated(
      [this](const PartitionId& id, const absl::Status& result) { OnTruncated(id, result); });
  logs_.SetOnMoved([this] {
    creator_.Resume();
    if (is_serving()) repair_.DeleteReplacedLogs();
  });
  repair_.SetOnOpened([this](const PartitionId& id) {
    ApplyPartition(id);
    reporter_.Update();
    if (observer_) observer_(nullptr);
  });
  checkpointer_.SetOnFinished([this] {
    creator_.Resume();
    CloseWhenIdle();
  });
  opener_.SetOnDamage([this](const PartitionId& id) {
    environment_.executor.Post([this, id] {
      // If the damaged replica is outside the ISR, it can copy the leader's log at once.
      if (IsReady()) ApplyPartition(id);
      reporter_.Update();
    });
  });
}

// Replicas use memory of the opener, so they must be destroyed first.
ReplicaSet::~ReplicaSet() { partitions_.TakeReplicas(); }

void ReplicaSet::ReplaceDamagedLog(const PartitionId& id) {
  repair_.RemoveDamagedLog(id);
  ApplyPartition(id);
  reporter_.Update();
}

void ReplicaSet::OnTruncated(const PartitionId& id, const absl::Status& result) {
  receiver_.Truncated(*partitions_.FindReplica(id), result);
  // The role may have changed meanwhile.
  ApplyPartition(id);
  const Replica* replica = partitions_.FindReplica(id);
  if (replica != nullptr && replica->follower() != nullptr) return;
  reporter_.Update();
  if (observer_) observer_(nullptr);
}

void ReplicaSet::OnLeaseChanged() {
  environment_.on_unconfirmed(lease_.unconfirmed());
  if (observer_) observer_(nullptr);
}

void ReplicaSet::AddMethods(MethodTable& table) {
  table.Stream<v1::FollowerMessage, replication_methods::LeaderMessage>(
      replication_methods::kReplicate, environment_.executor,
      [this](std::unique_ptr<ReplicationSender::Stream> stream) {
        sender_.Accept(std::move(stream));
      });
}

// --- Recovery

void ReplicaSet::Recover(std::function<void()> done, LogRecovery::OnJournalRead on_journal_read) {
  absl::Status status = logs_.FindQuarantinedLogs();
  if (status.ok()) status = directory_->RemoveCleanStop();
  if (!status.ok()) return run_state_.Fail(status);
  EverySecond();
  lease_.Start();
  RefreshSetAside();
  environment_.executor.PostAfter(options_.retention_check_interval, [this] { ApplyRetention(); });
  recovery_.Start(
      [this, done = std::move(done)] {
        repair_.FindMissingLogs();
        reporter_.Update();
        done();
        if (IsReady()) ApplyAll();
      },
      std::move(on_journal_read));
}

bool ReplicaSet::SkipUnassignedLog(const DataDirectory::Found& found) {
  // Without a broker epoch, the controllers have not accepted this broker yet. Do not change its
  // data before that.
  if (!epoch_) return false;
  // The logs of unassigned partitions may occupy the file descriptors or the disk space that this
  // log needs.
  remover_.RemoveAllUnassigned();
  const PartitionId id{found.identity.topic_id, found.identity.partition};
  const Partition* partition = image_.FindPartition(id);
  if (partition != nullptr && partition->HasReplica(options_.self)) return false;
  logs_.MoveAway(id, found.directory, remover_.FolderAtStart(id));
  return true;
}

// --- Metadata

void ReplicaSet::OnMetadata(const v1::WatchMetadataResponse& update) {
  MetadataDelta delta;
  if (absl::Status applied = ApplyUpdate(update, image_, delta); !applied.ok()) {
    return run_state_.Fail(applied);
  }
  if (IsReady() && has_roles_) Apply(delta);
}

void ReplicaSet::SetBrokerEpoch(BrokerEpoch epoch) {
  epoch_ = epoch;
  isr_changes_.SetBrokerEpoch(epoch);
  receiver_.SetBrokerEpoch(epoch);
  if (IsReady()) ApplyAll();
}

// Deletes the previous journal. So call this after the logs have taken their records from it, and
// after the controllers have accepted this broker. Until then, nothing in the data directory may be
// deleted.
bool ReplicaSet::StartJournal() {
  const absl::Status started = directory_->journal()->Start();
  if (started.ok()) return true;
  if (ErrorCodeOf(started) != v1::OUT_OF_RESOURCES) {
    run_state_.Fail(started);
    return false;
  }
  LOG(ERROR) << "cannot start the journal, so the partitions are not served yet. The broker tries "
             << "again every second: " << Describe(started);
  environment_.executor.PostAfter(Duration::Seconds(1), [this] {
    if (IsReady() && !has_roles_) ApplyAll();
  });
  return false;
}

void ReplicaSet::ApplyAll() {
  if (!has_roles_ && !StartJournal()) return;
  ApplyBrokers();
  if (has_roles_) {
    file_work_.Add(PartitionId(), FileWorkQueue::Lane::kRemovals,
                   FileWorkQueue::Job{BootWriter(), [] {}});
  } else {
    remover_.RemoveAllUnassigned();
    StorePartitions();
    BootWriter()();
    compactor_.Start();
    has_roles_ = true;
  }
  for (const PartitionId& id : std::set(image_.PartitionsOn(options_.self))) ApplyPartition(id);
  repair_.DeleteReplacedLogs();
  reporter_.Update();
  if (observer_) observer_(nullptr);
}

// Stores the id of the machine's current boot. If the broker starts again during this boot, it
// treats torn writes as damage, because no power loss can have caused them. Do not store the id if
// damage has prevented a log from being opened, because that log may still end with a torn write.
Executor::Task ReplicaSet::BootWriter() const {
  if (partitions_.HasDamagedLogs() && !directory_->is_same_boot()) return [] {};
  return
      [directory = directory_, epoch = *epoch_] {
        const absl::Status written = directory->WriteBoot(epoch);
        LOG_IF(ERROR, !written.ok())
            << "cannot store the boot id. The next start may take damaged records for an "
            << "unfinished write: " << Describe(written);
      };
}

void ReplicaSet::StorePartitions() {
  std::vector<log::PartitionIdentity> partitions;
  for (const PartitionId& id : partitions_.Ids()) {
    partitions.push_back({image_.FindTopic(id.topic)->name, id.topic, id.index});
  }
  if (absl::Status stored = directory_->KeepPartitions(partitions); !stored.ok()) {
    LOG(ERROR) << "cannot store the list of partitions: " << Describe(stored);
  }
}

void ReplicaSet::Apply(const MetadataDelta& delta) {
  if (!delta.brokers.empty()) ApplyBrokers();
  for (const auto& [topic, name] : delta.deleted_topics) DeletePartitionsOf(topic);
  for (const PartitionId& id : delta.partitions) ApplyPartition(id);
  for (const TopicId topic : delta.topic_configs) {
    const Topic* found = image_.FindTopic(topic);
    if (found == nullptr) continue;
    for (size_t i = 0; i < found->partitions.size(); ++i) {
      ApplyPartition({topic, PartitionIndex(static_cast<int32_t>(i))});
    }
  }
  repair_.DeleteReplacedLogs();
  reporter_.Update();
  if (observer_) observer_(&delta);
}

void ReplicaSet::DeletePartitionsOf(TopicId topic) {
  for (const PartitionId& id : partitions_.PartitionsOf(topic)) {
    remover_.Remove(id, remover_.FolderForUnassigned(id));
  }
}

void ReplicaSet::ApplyBrokers() {
  std::map<BrokerId, ReplicationReceiver::Address> addresses;
  for (const auto& [id, broker] : image_.brokers()) {
    if (id != options_.self) addresses[id] = {broker.endpoint, broker.epoch};
  }
  receiver_.SetBrokers(std::move(addresses));
  partitions_.ForEachReplica([this, brokers = BrokersOf(image_)](Replica& replica) {
    if (replica.leader() == nullptr) return;
    replica.leader()->SetBrokers(brokers, environment_.executor.clock().Now());
    pending_.Add(replica);
  });
}

void ReplicaSet::ApplyPartition(const PartitionId& id) {
  const Topic* topic = image_.FindTopic(id.topic);
  const Partition* partition = image_.FindPartition(id);
  if (topic == nullptr || partition == nullptr || run_state_.has_failed()) return;
  if (!partition->HasReplica(options_.self)) return remover_.RemoveUnassigned(id);
  if (partitions_.FindDamagedLog(id) != nullptr) repair_.Repair(id, *partition);
  if (partitions_.FindDamagedLog(id) != nullptr || run_state_.has_failed()) return;
  const ReplicaHandle replica = FindForUpdate(id);
  if (!replica) {
    partitions_.SetCreating(id);
    return creator_.Request(id);
  }
  replica->SetConfig(ResolveTopicConfig(WithRequiredTopicConfigs(topic->name, topic->configs),
                                        partition->ReplicasForMinIsr()));
  // OnTruncated() applies the role afterwards.
  if (!replica->is_truncating()) ApplyRole(*topic, *partition, *replica);
}

void ReplicaSet::ApplyRole(const Topic& topic, const Partition& partition, Replica& replica) {
  replica.SetInIsr(partition.InIsr(options_.self));
  replica.SetNotCompared(partition.WasNotCompared(options_.self));
  replica.SetBeingAdded(partition.IsBeingAdded(options_.self) && !partition.InIsr(options_.self));
  if (partition.leader == options_.self) {
    BecomeLeader(topic, partition, replica);
  } else if (partition.leader == kNoBroker) {
    receiver_.End(replica.id());
    replica.EndRole();
  } else {
    BecomeFollower(partition, replica);
  }
}

void ReplicaSet::BecomeLeader(const Topic& topic, const Partition& partition, Replica& replica) {
  receiver_.End(replica.id());
  replication::PartitionState state;
  state.leader_epoch = partition.leader_epoch;
  state.partition_epoch = partition.partition_epoch;
  for (const PartitionReplica& member : partition.replicas) state.replicas.push_back(member.broker);
  state.isr = partition.isr;
  state.elr = partition.elr;
  state.added = partition.adding;
  if (partition.flush_policy == v1::FLUSH_POLICY_REPLICATED) {
    state.flush_policy = replication::FlushPolicy::kReplicated;
  } else {
    state.elr.insert(state.elr.end(), partition.stopped_uncleanly.begin(),
                     partition.stopped_uncleanly.end());
  }
  const size_t min_isr = EffectiveMinInsyncReplicas(topic.configs, partition.ReplicasForMinIsr());
  replica.Lead(state, static_cast<int>(min_isr), BrokersOf(image_));
}

void ReplicaSet::BecomeFollower(const Partition& partition, Replica& replica) {
  const bool needs_full_copy = repair_.NeedsFullCopy(partition, replica);
  const bool is_unchanged = replica.following() == partition.leader &&
                            replica.follower()->leader_epoch() == partition.leader_epoch &&
                            replica.needs_full_copy() == needs_full_copy;
  replica.SetNeedsFullCopy(needs_full_copy);
  replica.Follow(partition.leader, partition.leader_epoch);
  if (!is_unchanged) receiver_.Begin(replica);
}

// --- New logs

LogCreator::Events ReplicaSet::CreatorEvents() {
  return {
      .identity_of = [this](const PartitionId& id) { return IdentityOfNewLog(id); },
      .must_wait =
          [this](const PartitionId& id) { return checkpointer_.IsStale(id) || logs_.IsMoving(); },
      .on_created = [this](const log::PartitionIdentity& identity,
                           LogCreator::OpenedLog log) { OnLogCreated(identity, std::move(log)); },
      .on_group_created =
          [this] {
            reporter_.Update();
            if (observer_) observer_(nullptr);
            CloseWhenIdle();
          }};
}

std::optional<log::PartitionIdentity> ReplicaSet::IdentityOfNewLog(const PartitionId& id) {
  const LogCreation* creation = partitions_.FindCreation(id);
  if (creation == nullptr) return std::nullopt;
  const Partition* partition = image_.FindPartition(id);
  if (partition != nullptr && partition->HasReplica(options_.self)) {
    return log::PartitionIdentity{image_.FindTopic(id.topic)->name, id.topic, id.index};
  }
  if (!creation->error.ok()) logs_.DeleteUnfinishedLog(id);
  partitions_.Erase(id);
  return std::nullopt;
}

void ReplicaSet::OnLogCreated(const log::PartitionIdentity& identity, LogCreator::OpenedLog log) {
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
  if (image_.FindTopic(id.topic) != nullptr) return ApplyPartition(id);
  // The topic was deleted meanwhile.
  remover_.Remove(id, DataDirectory::Quarantine::kDeleted);
}

void ReplicaSet::RetryFailedCreations() {
  for (const PartitionId& id : partitions_.Troubled()) {
    if (partitions_.FindCreation(id) != nullptr) creator_.Request(id);
  }
}

// --- Regular work

void ReplicaSet::EverySecond() {
  disk_.Tick(environment_.executor.clock().Now());
  sender_.Tick();
  receiver_.Tick();
  opener_.space().Refresh();
  opener_.write_failures().Expire(environment_.executor.clock().Now());
  if (!opener_.set_aside().entries().empty()) RefreshSetAside();
  if (!opener_.space().Check().ok()) {
    partitions_.ForEachReplica([this](Replica& replica) {
      replica.log().ReleaseReserved();
      changes_.Offer(replica);
    });
  }
  recovery_.LogProgress();
  if (run_state_.IsRunning() && has_roles_) {
    RetryFailedCreations();
    if (reporter_.HasDamage()) reporter_.Update();
    if (!logs_.IsMoving()) checkpointer_.Tick(/*is_urgent=*/creator_.IsWaiting());
  }
  environment_.executor.PostAfter(Duration::Seconds(1), [this] { EverySecond(); });
}

void ReplicaSet::RefreshSetAside() {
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

void ReplicaSet::ApplyRetention() {
  VisitReplicas(
      partitions_, run_state_, environment_.executor,
      [this](Replica& replica) {
        // The settings of an unconfirmed leader may be outdated.
        if (!has_roles_ || replica.leader() == nullptr || !lease_.Holds(replica)) return true;
        ReplicaHandle(pending_, &replica)->ApplyRetention();
        return true;
      },
      [this] {
        environment_.executor.PostAfter(options_.retention_check_interval,
                                        [this] { ApplyRetention(); });
      });
}

// --- Clean stop

void ReplicaSet::Close(std::function<void(const absl::Status&)> done) {
  run_state_.BeginClosing();
  on_closed_ = std::move(done);
  partitions_.ForEachReplica([this](Replica& replica) {
    receiver_.End(replica.id());
    replica.EndRole();
    replica.ProcessPending();
  });
  if (observer_) observer_(nullptr);
  CloseWhenIdle();
}

void ReplicaSet::CloseWhenIdle() {
  if (!on_closed_ || processor_.HasRunningSyncs() || checkpointer_.IsRunning() ||
      creator_.IsCreating() || !file_work_.IsIdle()) {
    return;
  }
  auto closed = std::exchange(on_closed_, nullptr);
  if (!has_roles_) return closed(CloseUnused());
  const auto closer = std::make_shared<LogCloser>(directory_, partitions_, checkpointer_,
                                                  environment_.syncs, environment_.executor);
  closer->Close(*epoch_, [closer, closed = std::move(closed)](const absl::Status& status) {
    closed(status);
  });
}

absl::Status ReplicaSet::CloseUnused() {
  if (!directory_->clean_stop() || partitions_.HasDamagedLogs()) {
    return MakeError(
        v1::NOT_READY,
        "the broker was stopped before it was ready, so its next start checks all logs");
  }
  return directory_->WriteCleanStop(epoch_.value_or(*directory_->clean_stop()));
}

}  // namespace conclave::broker
