#include "broker/server/shards/shard_set.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "broker/server/shards/heartbeat_report.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/executor/future_group.h"

namespace conclave::broker {

absl::Status ShardSet::Open(Shard::Context context, Setup setup, const Release& release) {
  release_ = release;
  for (const DirectorySetup& directory : setup.directories) {
    if (!directory.id.ok()) continue;
    const absl::Status read = ReadStoredLevel(*directory.fs, directory.path, release).status();
    if (ErrorCodeOf(read) == v1::UNSUPPORTED_VERSION) return read;
  }
  self_ = context.config.broker_id;
  router_executors_ = std::move(setup.routers);
  const DataDirectoryManager::Events events{[this] { OnProgress(); }, events_.on_report,
                                            events_.on_unconfirmed};
  for (DirectorySetup& directory : setup.directories) {
    context.shards +=
        directories_
            .emplace_back(std::move(directory), setup.journal, release, image_, executor_, events)
            .shard_count();
  }
  if (context.shards == 0) return directories_.front().failure();
  context.tail_memory = Shard::TailMemoryOf(context.config, context.shards);
  BrokerEpoch newest;
  for (const DataDirectoryManager& directory : directories_)
    newest = std::max(newest, directory.previous_epoch());
  for (DataDirectoryManager& directory : directories_) {
    if (directories_.size() > 1 && (directory.previous_epoch() < newest || newest == BrokerEpoch()))
      directory.SetWasAway();
    for (const DataDirectoryManager& other : directories_) directory.FindSecondLogs(other);
    directory.CreateShards(context, static_cast<int>(shards_.size()));
    for (const DataDirectoryManager::Member& member : directory.members())
      shards_.push_back(member.shard.get());
    const MetadataSnapshotStore* stored = directory.stored_metadata();
    if (stored == nullptr || stored->history().position.index < history_.position.index) continue;
    history_ = stored->history();
    loaded_revocations_ = stored->loaded_revocations();
    controllers_ = stored->controllers();
  }
  is_stuck_.resize(shards_.size());
  return absl::OkStatus();
}

void ShardSet::AddMethods(MethodTable& table, const std::shared_ptr<Gate>& gate) {
  // A follower names the leader's shard by its number, so the methods must be added in that order.
  for (Shard* shard : shards_) shard->replicas().AddMethods(table);
  if (shards_.size() == 1) return shards_.front()->AddMethods(table);
  std::vector<const MethodTable*> parts;
  for (Shard* shard : shards_) {
    MethodTable& part = parts_.emplace_back(gate, MethodTable::Scope::kParts);
    shard->AddMethods(part);
    parts.push_back(&part);
  }
  for (Executor* executor : router_executors_)
    routers_.emplace_back(self_, parts, *executor).AddMethods(table);
}

void ShardSet::DeleteStrayLog(const v1::DeleteStrayLogRequest& request,
                              std::function<void(const absl::Status&)> done) {
  executor_.CheckCurrent();
  for (DataDirectoryManager& directory : directories_) {
    StrayLogManager* logs = directory.stray_logs();
    if (BrokerId(request.broker_id()) == self_ && logs != nullptr && logs->Contains(request.path()))
      return logs->Delete(request.path(), std::move(done));
  }
  done(MakeError(v1::RESOURCE_NOT_FOUND, "broker ", self_.value(),
                 " has no such stray log; 'conclave broker list-stray' shows the paths"));
}

void ShardSet::Start() {
  executor_.CheckCurrent();
  for (DataDirectoryManager& directory : directories_) directory.Start();
  OnProgress();
  executor_.PostAfter(Duration::Seconds(1), [this] { EverySecond(); });
}

void ShardSet::OnProgress() {
  const bool is_any_online =
      std::ranges::any_of(directories_, [](const auto& each) { return each.failure().ok(); });
  for (const DataDirectoryManager& directory : directories_) {
    if (directory.failure().ok() || !offline_.insert(directory.path()).second) continue;
    if (!is_any_online) return events_.on_fatal(directory.failure());
    LOG(ERROR) << "the data directory " << directory.path() << " is offline. The broker works with "
               << "the others; see 'Replace a disk' in docs/operations.md. The cause: "
               << Describe(directory.failure());
    executor_.PostAfter(kFailureReportTimeout,
                        [this, &directory] { CheckFailureReport(directory); });
    events_.on_report();
    events_.on_unconfirmed();
  }
  if (!is_described_ &&
      std::ranges::all_of(directories_, &DataDirectoryManager::has_read_journal)) {
    is_described_ = true;
    events_.on_described();
  }
  if (!has_recovered_ && std::ranges::all_of(directories_, &DataDirectoryManager::has_recovered)) {
    has_recovered_ = true;
    events_.on_recovered();
  }
}

void ShardSet::CheckFailureReport(const DataDirectoryManager& directory) {
  const bool still_leads =
      std::ranges::any_of(image_.PartitionsLedBy(self_), [&](const PartitionId& id) {
        return image_.FindPartition(id)->DirectoryOn(self_) == directory.id();
      });
  if (!still_leads) return;
  events_.on_fatal(MakeError(v1::STORAGE_ERROR, "the data directory ", directory.path(),
                             " has failed, and the controller has not "
                             "moved its leaderships within ",
                             kFailureReportTimeout.milliseconds() / 1000,
                             " s. The cause of the failure: ", directory.failure().message()));
}

void ShardSet::EverySecond() {
  executor_.PostAfter(Duration::Seconds(1), [this] { EverySecond(); });
  for (DataDirectoryManager& directory : directories_) {
    // The recovery may still copy records from the journal into a stray log.
    if (directory.failure().ok() && directory.has_recovered())
      directory.stray_logs()->RefreshIfDue();
  }
  // A broker with a single directory waits for it, because it has no other partitions to serve.
  if (directories_.size() == 1) return;
  for (DataDirectoryManager& directory : directories_) WatchHang(directory);
}

void ShardSet::WatchHang(DataDirectoryManager& directory) {
  directory.Tick();
  const absl::Status hangs =
      MakeError(v1::REQUEST_TIMED_OUT, "the disk of ", directory.path(), " hangs");
  for (const DataDirectoryManager::Member& member : directory.members()) {
    if (!directory.has_recovered() && Duration::Seconds(member.silent_ticks) >= kStartHangTimeout)
      directory.Fail(hangs);
    const int number = member.shard->number();
    if (is_stuck_[static_cast<size_t>(number)] == member.IsStuck()) continue;
    is_stuck_[static_cast<size_t>(number)] = member.IsStuck();
    for (Router& router : routers_)
      router.executor().Post(
          [&router, number, is_stuck = member.IsStuck()] { router.SetStuck(number, is_stuck); });
  }
  if (directory.HangsNow()) directory.EndClosing(hangs);
}

void ShardSet::Close(std::function<void(const absl::Status&)> done) {
  executor_.CheckCurrent();
  FutureGroup<absl::Status> results;
  const MonotonicTime start = executor_.clock().Now();
  for (DataDirectoryManager& directory : directories_) {
    directory.Close([this, start, &directory, report = results.Add()](const absl::Status& closed) {
      if (!closed.ok() || !directory.failure().ok()) return report(closed);
      // A disk that had no requests may hang without anybody having noticed, so the wait has a time
      // limit.
      const Duration patience = kClosePatience + (executor_.clock().Now() - start) * 4;
      executor_.PostAfter(patience, [this] { GiveUpClosing(); });
      report(closed);
    });
  }
  results.All().Then([done = std::move(done)](const auto& all) {
    absl::Status first_error;
    for (const absl::Status& closed : all) first_error.Update(closed);
    done(first_error);
  });
}

void ShardSet::GiveUpClosing() {
  for (DataDirectoryManager& directory : directories_) {
    directory.EndClosing(MakeError(v1::REQUEST_TIMED_OUT, "the disk of ", directory.path(),
                                   " takes much longer than the others, and may hang"));
  }
}

void ShardSet::PostToAll(const std::function<void(ReplicaManager&)>& task) {
  executor_.CheckCurrent();
  for (Shard* shard : shards_) shard->executor().Post([shard, task] { task(shard->replicas()); });
}

void ShardSet::SetConfig(const BrokerConfig& config) {
  executor_.CheckCurrent();
  const auto shared = std::make_shared<const BrokerConfig>(config);
  for (Shard* shard : shards_)
    shard->executor().Post([shard, shared] { shard->SetConfig(*shared); });
}

void ShardSet::OnMetadata(const MetadataDelta& delta) {
  executor_.CheckCurrent();
  for (DataDirectoryManager& directory : directories_) directory.StoreLevel();
  const auto image = std::make_shared<const MetadataImage>(image_);
  PostToAll([image, delta = std::make_shared<const MetadataDelta>(delta)](
                ReplicaManager& replicas) { replicas.OnMetadata(*image, *delta); });
  for (Router& router : routers_)
    router.executor().Post([&router, image] { router.SetImage(*image); });
}

void ShardSet::SetBrokerEpoch(BrokerEpoch epoch) {
  executor_.CheckCurrent();
  for (DataDirectoryManager& directory : directories_) directory.SetBrokerEpoch(epoch);
}

FeatureLevel ShardSet::HighestStoredLevel() const {
  FeatureLevel level = kFirstLevel;
  for (const DataDirectoryManager& directory : directories_) {
    if (directory.failure().ok()) level = std::max(level, directory.stored_level().level());
  }
  return level;
}

v1::NodeVersion ShardSet::DescribeVersion() const {
  v1::NodeVersion version;
  *version.mutable_release() = release_.ToProto();
  version.set_stored_level(release_.highest_level);
  for (const DataDirectoryManager& directory : directories_) {
    if (!directory.failure().ok()) continue;
    const StoredLevel& stored = directory.stored_level();
    version.set_stored_level(std::min(version.stored_level(), stored.level()));
    if (!stored.failure().ok())
      version.set_problem(ToValidUtf8(std::string(stored.failure().message())));
  }
  return version;
}

void ShardSet::StoreMetadata(const std::vector<std::string>& controllers) {
  executor_.CheckCurrent();
  history_ = image_.history();
  controllers_ = controllers;
  for (DataDirectoryManager& directory : directories_) {
    if (MetadataSnapshotStore* store = directory.stored_metadata()) store->Update(controllers);
  }
}

void ShardSet::ForEachMember(
    const std::function<void(const DataDirectoryManager::Member&)>& visit) const {
  for (const DataDirectoryManager& directory : directories_) {
    if (directory.failure().ok()) std::ranges::for_each(directory.members(), visit);
  }
}

void ShardSet::DescribeAtStart(v1::RegisterBrokerRequest& registration) const {
  for (const DataDirectoryManager& directory : directories_)
    directory.DescribeAtStart(registration);
}

void ShardSet::AddReports(v1::BrokerHeartbeat& heartbeat) const {
  for (const DataDirectoryManager& directory : directories_) {
    if (directory.shard_count() > 0) *heartbeat.add_directories() = directory.Report();
  }
  ForEachMember([&](const DataDirectoryManager::Member& member) {
    AddToHeartbeat(member.report, heartbeat);
  });
}

void ShardSet::TakeDelays(v1::DelayReport& report) {
  ForEachMember([&](const DataDirectoryManager::Member& member) {
    const auto figures = member.shard->replicas().delays().Take();
    v1::DelayReport::Shard& shard = *report.add_shards();
    shard.set_directory_id(member.shard->replicas().scope().directory.ToBytes());
    if (const auto sync = figures.sync.Get())
      shard.set_sync_ms(static_cast<uint32_t>(sync->milliseconds()));
    shard.set_synced_bytes(figures.synced_bytes);
    shard.set_file_reads(figures.file_reads);
    shard.set_client_bytes(figures.client_bytes);
    for (const auto& [timed, time] : figures.followers) {
      v1::DelayReport::Follower& follower = *report.add_followers();
      follower.set_directory_id(timed.directory.ToBytes());
      follower.set_without_sync(timed.without_sync);
      follower.set_acknowledgement_ms(static_cast<uint32_t>(time.Get()->milliseconds()));
    }
  });
}

std::set<PartitionId> ShardSet::Unconfirmed() const {
  std::set<PartitionId> all;
  ForEachMember([&](const DataDirectoryManager::Member& member) {
    all.insert(member.unconfirmed.begin(), member.unconfirmed.end());
  });
  return all;
}

std::set<BrokerId> ShardSet::UnreachableLeaders() const {
  std::set<BrokerId> all;
  ForEachMember([&](const DataDirectoryManager::Member& member) {
    const std::set<BrokerId>& leaders = member.condition.unreachable_leaders;
    if (!member.IsStuck()) all.insert(leaders.begin(), leaders.end());
  });
  return all;
}

}  // namespace conclave::broker
