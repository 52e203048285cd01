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
#include "broker/server/shards/served_directory.h"
#include "broker/server/shards/shard.h"
#include "common/metadata/delta.h"

namespace conclave::broker {

// All data directories and shards of a broker (docs/decisions/0052-shards-and-directories.md). It
// passes the metadata to them, and joins their reports. With several shards, routers receive the
// requests of clients; a single shard receives them itself.
//
// Not thread-safe; use it on `executor`, the executor of the node. All references must outlive it.
// Destroy it after all executors have stopped.
class ShardSet {
 public:
  // The broker ends if the controller has not moved the leaderships of a failed directory within
  // this time. Its session then ends, which moves them, too.
  static constexpr Duration kFailureReportTimeout = Duration::Seconds(30);
  // A directory that hangs for this long during its recovery goes offline, so that the others
  // start.
  static constexpr Duration kStartHangTimeout = Duration::Seconds(30);
  // After one directory has closed, the others get this long, and four times the time that it took.
  static constexpr Duration kClosePatience = Duration::Seconds(20);

  // All are called on `executor`.
  struct Events {
    // Called once each: when the broker may register, and when all logs are open or known to be
    // damaged.
    std::function<void()> on_described;
    std::function<void()> on_recovered;
    // The controller should get a heartbeat at once.
    std::function<void()> on_report;
    std::function<void()> on_unconfirmed;
    // The process must end.
    std::function<void(const absl::Status&)> on_fatal;
  };
  struct Setup {
    std::vector<DirectorySetup> directories;
    // At least one if there are several shards.
    std::vector<Executor*> routers;
    journal::Journal::Options journal;
  };

  // `image` is the metadata of the node.
  ShardSet(const MetadataImage& image, Executor& executor, Events events)
      : image_(image), executor_(executor), events_(std::move(events)) {}

  // Opens the directories, which blocks. Returns the error of the first one if all are offline,
  // and UNSUPPORTED_VERSION if `release` does not support the feature level of any of them.
  absl::Status Open(Shard::Context context, Setup setup, const Release& release);
  // `gate` checks the parts of requests.
  void AddMethods(MethodTable& table, const std::shared_ptr<Gate>& gate);
  void Start();
  // `done` gets the first error of all directories. It does not wait for a disk that hangs, unless
  // there is no other.
  void Close(std::function<void(const absl::Status&)> done);

  // Reports that the node's metadata has changed by `delta`.
  void OnMetadata(const MetadataDelta& delta);
  // Lets the partitions take their roles. The metadata must contain the registration.
  void SetBrokerEpoch(BrokerEpoch epoch);
  // Runs `task` for each shard on its executor, after all earlier changes.
  void PostToAll(const std::function<void(ReplicaSet&)>& task);

  // These three work like MetadataStore. Each directory has a copy, and the newest one counts.
  void StoreMetadata(const std::vector<std::string>& controllers);
  const HistoryMark& history() const { return history_; }
  const std::vector<std::string>& controllers() const { return controllers_; }

  void DescribeAtStart(v1::RegisterBrokerRequest& registration) const;
  void AddReports(v1::BrokerHeartbeat& heartbeat) const;
  v1::NodeVersion DescribeVersion() const;
  // Returns the highest level that an online directory requires.
  FeatureLevel HighestStoredLevel() const;
  std::set<PartitionId> Unconfirmed() const;
  std::set<BrokerId> UnreachableLeaders() const;

  std::deque<ServedDirectory>& directories() { return directories_; }
  // By their numbers.
  const std::vector<Shard*>& shards() const { return shards_; }
  Executor& executor() const { return executor_; }

 private:
  // Calls `visit` for each shard whose directory is online.
  void ForEachMember(const std::function<void(const ServedDirectory::Member&)>& visit) const;
  void OnProgress();
  void EverySecond();
  void GiveUpClosing();
  void WatchHang(ServedDirectory& directory);
  void CheckFailureReport(const ServedDirectory& directory);

  const MetadataImage& image_;
  Executor& executor_;
  const Events events_;
  BrokerId self_;
  Release release_;
  std::deque<ServedDirectory> directories_;
  std::vector<Shard*> shards_;
  // The operations of each shard for the routers.
  std::deque<MethodTable> parts_;
  std::vector<Executor*> router_executors_;
  std::deque<Router> routers_;
  std::vector<bool> is_stuck_;
  HistoryMark history_;
  std::vector<std::string> controllers_;
  // The paths of the directories whose failure has been logged.
  std::set<std::string> offline_;
  bool is_described_ = false;
  bool has_recovered_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARDS_SHARD_SET_H_
