#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_LOG_CREATOR_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_LOG_CREATOR_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/checkpoints/partition_file.h"
#include "broker/log/partition_log.h"
#include "broker/partition/disk/data_directory.h"
#include "broker/partition/disk/shard_run_state.h"
#include "broker/partition/disk/sync_runner.h"
#include "common/base/executor/executor.h"
#include "common/base/fs/file_system.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Creates the logs of new partitions. Thousands may be needed at once, and each one waits for the
// disk. Therefore an I/O thread creates many logs together, so that they share syncs, while the
// other partitions stay in use. Only one I/O thread creates logs at a time. So if a topic is purged
// and created again, its old log is moved away before the new one is created.
//
// Not thread-safe; use it on `executor`. All references must outlive this object. Destroy it after
// the executors have stopped.
class LogCreator {
 public:
  using OpenedLog = absl::StatusOr<std::unique_ptr<log::PartitionLog>>;
  struct Events {
    // Returns the identity of a requested partition; nullopt if it is not needed any more.
    std::function<std::optional<log::PartitionIdentity>(const PartitionId&)> identity_of;
    // Returns true if the creation of the partition's log must wait until Resume() is called.
    std::function<bool(const PartitionId&)> must_wait;
    // Returns the rules for the names of new logs. It is called just before a group of logs is
    // created.
    std::function<LogNaming()> naming = [] { return LogNaming(); };
    // Receives each new log, or the error. OUT_OF_RESOURCES is temporary.
    std::function<void(const log::PartitionIdentity&, OpenedLog)> on_created;
    // Called once after on_created() has received all logs that were created together.
    std::function<void()> on_group_created;
  };

  // `open` are the options for new logs.
  LogCreator(std::shared_ptr<DataDirectory> directory, FileSystem& fs,
             log::PartitionLog::OpenOptions open, const ShardRunState& run_state,
             SyncRunner& io_threads, Executor& executor, Events events)
      : directory_(std::move(directory)),
        fs_(fs),
        open_(std::move(open)),
        run_state_(run_state),
        io_threads_(io_threads),
        executor_(executor),
        events_(std::move(events)) {}

  // Requests a log for this partition. Does nothing if the log is being created already.
  void Request(const PartitionId& id);
  // Calls `must_wait` again, and creates the logs of the partitions that no longer have to wait.
  void Resume();

  // True while an I/O thread creates logs.
  bool IsCreating() const { return !creating_.empty(); }
  // Returns true if the creation of some logs is postponed until Resume().
  bool IsWaiting() const;

 private:
  void CreateSoon();
  void CreateNextGroup();
  std::vector<log::PartitionIdentity> TakeNextGroup();

  const std::shared_ptr<DataDirectory> directory_;
  FileSystem& fs_;
  const log::PartitionLog::OpenOptions open_;
  const ShardRunState& run_state_;
  SyncRunner& io_threads_;
  Executor& executor_;
  const Events events_;
  std::set<PartitionId> requested_;
  // The partitions whose logs an I/O thread is creating now.
  std::set<PartitionId> creating_;
  bool is_scheduled_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_LOG_CREATOR_H_
