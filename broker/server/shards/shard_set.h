#ifndef CONCLAVE_BROKER_SERVER_SHARDS_SHARD_SET_H_
#define CONCLAVE_BROKER_SERVER_SHARDS_SHARD_SET_H_

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/server/routing/router.h"
#include "broker/server/shards/data_directory_manager.h"
#include "broker/server/shards/shard.h"
#include "common/data/metadata/delta.h"

namespace conclave::broker {

// All data directories and shards of a broker (docs/decisions/0052-shards-and-directories.md). It
// passes the metadata to them, and joins their reports. With several shards, routers receive the
// requests of clients; a single shard receives them itself.
//
// Not thread-safe; use it on `executor`, the executor of the node. All references must outlive it.
// Destroy it after all executors have stopped.
class ShardSet {
 public:
  // The broker exits if the controller has not moved the leaderships of a failed directory within
  // this time. The controller then elects new leaders when the broker's session ends.
  static constexpr Duration kFailureReportTimeout = Duration::Seconds(30);
  // A directory that hangs for this long during its recovery goes offline, so that the other
  // directories can start.
  static constexpr Duration kStartHangTimeout = Duration::Seconds(30);
  // Limits the duration of a clean stop. If the fastest directory needs the time T to close, the
  // other directories get a further 4 * T plus this time.
  static constexpr Duration kClosePatience = Duration::Seconds(20);

  // The callbacks to the owner of the ShardSet. All run on `executor`.
  struct Events {
    // Each callback is called once. `on_described` means that the broker may register.
    // `on_recovered` means that all logs are open or known to be damaged.
    std::function<void()> on_described;
    std::function<void()> on_recovered;
    // Called when the broker should send a heartbeat to the controller at once.
    std::function<void()> on_report;
    std::function<void()> on_unconfirmed;
    // Called after a fatal error; the process must exit.
    std::function<void(const absl::Status&)> on_fatal;
  };
  struct Setup {
    std::vector<DirectorySetup> directories;
    // The executors of the routers. There must be at least one if the broker has several shards.
    std::vector<Executor*> routers;
    journal::Journal::Options journal;
  };

  // `image` is the metadata of the node.
  ShardSet(const MetadataImage& image, Executor& executor, Events events)
      : image_(image), executor_(executor), events_(std::move(events)) {}

  // Opens the directories, which blocks. Returns the error of the first directory if all are
  // offline, and UNSUPPORTED_VERSION if `release` does not support the feature level of any of
  // them.
  absl::Status Open(Shard::Context context, Setup setup, const Release& release);
  // Registers the request handlers. `gate` authorizes the sub-requests that routers send to shards.
  void AddMethods(MethodTable& table, const std::shared_ptr<Gate>& gate);
  void Start();
  // Closes all directories. `done` gets the first error. It waits for a disk that hangs only if the
  // broker has no other disk.
  void Close(std::function<void(const absl::Status&)> done);

  // Passes changed settings to all shards.
  void SetConfig(const BrokerConfig& config);
  // Reports that the node's metadata has changed by `delta`.
  void OnMetadata(const MetadataDelta& delta);
  // Lets the replicas become leaders or followers. The metadata must already contain the broker's
  // registration with this epoch.
  void SetBrokerEpoch(BrokerEpoch epoch);
  // Runs `task` for each shard on its executor, after all earlier changes.
  void PostToAll(const std::function<void(ReplicaManager&)>& task);

  // These functions store and read the broker's metadata snapshot; see MetadataSnapshotStore. Each
  // directory has a copy, and the broker loads the newest copy.
  void StoreMetadata(const std::vector<std::string>& controllers);
  const HistoryMark& history() const { return history_; }
  const RevocationList& loaded_revocations() const { return loaded_revocations_; }
  const std::vector<std::string>& controllers() const { return controllers_; }

  void DescribeAtStart(v1::RegisterBrokerRequest& registration) const;
  void AddReports(v1::BrokerHeartbeat& heartbeat) const;
  // Adds what the shards have measured since the last call.
  void TakeDelays(v1::DelayReport& report);
  // Deletes a log from the folder stray/. `done` gets RESOURCE_NOT_FOUND if no online directory has
  // the log.
  void DeleteStrayLog(const v1::DeleteStrayLogRequest& request,
                      std::function<void(const absl::Status&)> done);
  v1::NodeVersion DescribeVersion() const;
  // Returns the highest feature level that an online directory requires.
  FeatureLevel HighestStoredLevel() const;
  std::set<PartitionId> Unconfirmed() const;
  std::set<BrokerId> UnreachableLeaders() const;

  std::deque<DataDirectoryManager>& directories() { return directories_; }
  // Returns all shards, indexed by shard number.
  const std::vector<Shard*>& shards() const { return shards_; }
  Executor& executor() const { return executor_; }

 private:
  // Calls `visit` for each shard whose directory is online.
  void ForEachMember(const std::function<void(const DataDirectoryManager::Member&)>& visit) const;
  void OnProgress();
  void EverySecond();
  void GiveUpClosing();
  void WatchHang(DataDirectoryManager& directory);
  void CheckFailureReport(const DataDirectoryManager& directory);

  const MetadataImage& image_;
  Executor& executor_;
  const Events events_;
  BrokerId self_;
  Release release_;
  std::deque<DataDirectoryManager> directories_;
  std::vector<Shard*> shards_;
  // One method table for each shard. The routers send their sub-requests to these tables.
  std::deque<MethodTable> parts_;
  std::vector<Executor*> router_executors_;
  std::deque<Router> routers_;
  std::vector<bool> is_stuck_;
  HistoryMark history_;
  RevocationList loaded_revocations_;
  std::vector<std::string> controllers_;
  // The paths of the directories whose failure has been logged.
  std::set<std::string> offline_;
  bool is_described_ = false;
  bool has_recovered_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARDS_SHARD_SET_H_
