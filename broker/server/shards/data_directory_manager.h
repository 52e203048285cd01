#ifndef CONCLAVE_BROKER_SERVER_SHARDS_DATA_DIRECTORY_MANAGER_H_
#define CONCLAVE_BROKER_SERVER_SHARDS_DATA_DIRECTORY_MANAGER_H_

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/journal/journal.h"
#include "broker/partition/shared_directory.h"
#include "broker/server/shards/directory_setup.h"
#include "broker/server/shards/metadata_snapshot_store.h"
#include "broker/server/shards/shard.h"
#include "broker/server/shards/stray_log_manager.h"
#include "common/data/feature/release.h"
#include "common/data/identity/stored_level.h"
#include "conclave/internal/controller.pb.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// One data directory of a running broker. It owns the directory's shards, and collects what they
// report. If one of them fails, the whole directory goes offline until the next start.
//
// Not thread-safe; use it on `executor`, the executor of the node. All references must outlive it.
// Destroy it after all executors have stopped.
class DataDirectoryManager {
 public:
  // The callbacks to the directory's owner. All run on `executor`.
  struct Events {
    // The result of has_read_journal(), has_recovered() or failure() has changed.
    std::function<void()> on_progress;
    // The report of a shard has changed.
    std::function<void()> on_report;
    std::function<void()> on_unconfirmed;
  };
  // A shard and its last report.
  struct Member {
    std::unique_ptr<Shard> shard;
    ReplicaReport report;
    std::set<PartitionId> unconfirmed;
    Shard::Condition condition;
    // The number of calls of Tick() since the shard has last reported its condition.
    int silent_ticks = 0;

    // Returns true if the thread of the shard seems to wait for a disk that hangs.
    bool IsStuck() const { return silent_ticks >= 5; }
  };

  // Opens the directory, which blocks. If that fails, the directory is offline and has no shards.
  // `image` is the metadata of the node.
  DataDirectoryManager(DirectorySetup setup, const journal::Journal::Options& journal,
                       const Release& release, const MetadataImage& image, Executor& executor,
                       Events events);

  int shard_count() const { return shared_ ? static_cast<int>(setup_.shards.size()) : 0; }
  // The broker epoch of the last process that has used the directory; 0 if it is not known.
  BrokerEpoch previous_epoch() const {
    return shared_ ? shared_->data->previous_epoch() : BrokerEpoch();
  }
  // Notes that the broker may have run without this directory. Call it before CreateShards().
  void SetWasAway() {
    if (shared_) shared_->was_away = true;
  }
  // Finds the partitions of this directory that also have a log in `other`; see
  // SharedDirectory::second_logs.
  void FindSecondLogs(const DataDirectoryManager& other);
  // Creates the shards, and numbers them from `first_number` on. Call it once, before all functions
  // below.
  void CreateShards(const Shard::Context& context, int first_number);

  void Start();
  // Call this every second.
  void Tick();
  // Stores the feature level that the metadata requires.
  void StoreLevel();
  // Passes the broker epoch to the shards, as soon as the directory has stored the feature level.
  void SetBrokerEpoch(BrokerEpoch epoch);
  // Takes the directory offline.
  void Fail(const absl::Status& why);
  // Stores the metadata, closes the logs, and writes the clean-stop marker. `done` is called once.
  void Close(std::function<void(const absl::Status&)> done);
  // Stops waiting for the shards to close, and passes `result` to the callback of Close().
  void EndClosing(const absl::Status& result);

  const std::string& path() const { return setup_.path; }
  // Returns the empty id if the id is not known.
  DirectoryId id() const { return setup_.id.value_or(DirectoryId()); }
  // Why the directory is offline; OK if it is online.
  const absl::Status& failure() const { return failure_; }
  // Returns true once all shards have read the journal, or the directory is offline.
  // DescribeAtStart() needs that.
  bool has_read_journal() const { return !failure_.ok() || unread_journals_ == 0; }
  bool has_recovered() const { return !failure_.ok() || recovering_ == 0; }
  bool HangsNow() const;
  std::deque<Member>& members() { return members_; }
  const std::deque<Member>& members() const { return members_; }
  // Returns the feature level that is stored in the directory. The directory must be online.
  const StoredLevel& stored_level() const { return *level_; }
  // These two accessors return nullptr if the directory is offline.
  MetadataSnapshotStore* stored_metadata() { return failure_.ok() ? &*store_ : nullptr; }
  StrayLogManager* stray_logs() { return failure_.ok() ? &*stray_logs_ : nullptr; }

  // Adds the directory and its topics to the broker's registration request.
  void DescribeAtStart(v1::RegisterBrokerRequest& registration) const;
  v1::DirectoryReport Report() const;
  // Describes the directory, but leaves the number and the size of its logs unset.
  v1::DirectoryDescription Describe() const;

 private:
  absl::Status Open(const journal::Journal::Options& journal, const Release& release);
  void PassEpoch();
  Shard::Events EventsOf(Member& member);
  void OnShardClosed(const absl::StatusOr<BrokerEpoch>& closed);

  const DirectorySetup setup_;
  const MetadataImage& image_;
  Executor& executor_;
  const Events events_;
  std::optional<SharedDirectory> shared_;
  std::optional<MetadataSnapshotStore> store_;
  std::optional<StrayLogManager> stray_logs_;
  std::optional<StoredLevel> level_;
  // The broker epoch that has not been passed to the shards yet.
  std::optional<BrokerEpoch> new_epoch_;
  std::deque<Member> members_;
  absl::Status failure_;
  // The numbers of shards that are still reading the journal, recovering, and closing.
  int unread_journals_ = 0;
  int recovering_ = 0;
  int closing_ = 0;
  std::string journal_damage_;
  // The first error that a shard has reported while it closed its logs.
  absl::Status closed_;
  std::function<void(const absl::Status&)> on_closed_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARDS_DATA_DIRECTORY_MANAGER_H_
