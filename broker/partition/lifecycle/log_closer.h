#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_LOG_CLOSER_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_LOG_CLOSER_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/partition/disk/data_directory.h"
#include "broker/partition/disk/sync_runner.h"
#include "broker/partition/lifecycle/checkpointer.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"

namespace conclave::broker {

// Closes all open logs for a clean stop. I/O threads close them in parallel, because each one waits
// for the disk. Then this writes the checkpoints.
//
// If many logs have changed, they share two syncs of the whole disk. Otherwise each log syncs its
// own files, because a sync of the disk also waits for the data of other programs.
//
// Not thread-safe; use it on `executor`. All references must outlive this object.
class LogCloser {
 public:
  // If at least this many logs have changed, Close() syncs the whole disk instead of each log.
  static constexpr size_t kMinSharedSyncs = 100;

  LogCloser(std::shared_ptr<DataDirectory> directory, LocalPartitionRegistry& partitions,
            Checkpointer& checkpointer, SyncRunner& io_threads, Executor& executor)
      : directory_(std::move(directory)),
        partitions_(partitions),
        checkpointer_(checkpointer),
        io_threads_(io_threads),
        executor_(executor) {}

  using Done = std::function<void(const absl::Status&)>;
  // Closes all logs, and then writes the checkpoints. No replica may have a role or a running sync.
  // OK means that the clean-stop marker may be written. If damage has prevented a log from being
  // opened, the result is NOT_READY, so that the next start checks all logs.
  //
  // If a log cannot be closed, this still closes the others. It then does not write the
  // checkpoints, and returns the error.
  void Close(Done done);

 private:
  // The state of a running Close().
  struct Closing {
    Done done;
    std::vector<std::unique_ptr<Replica>> replicas;
    // The logs that have had no error so far.
    std::vector<log::PartitionLog*> logs;
    // The first error.
    absl::Status status;
  };
  using ClosingPtr = std::shared_ptr<Closing>;
  using Next = std::function<void()>;
  // Runs one phase of closing for the given logs, on an I/O thread. Removes the logs that had an
  // error from `logs`, and returns the first error.
  using Step = absl::Status (*)(std::vector<log::PartitionLog*>& logs);

  bool ShouldShareSyncs(const Closing& closing) const;
  // Runs `step` for all logs, and then `next` on the executor.
  void RunForAll(const ClosingPtr& closing, Step step, Next next);
  // Syncs the disk on an I/O thread, and then calls `next` on the executor. After an error, nothing
  // may be assumed to be durable, so this ends Close() instead.
  void SyncAll(const ClosingPtr& closing, Next next);
  void Finish(const Closing& closing);
  absl::Status WriteFiles(const Closing& closing);

  const std::shared_ptr<DataDirectory> directory_;
  LocalPartitionRegistry& partitions_;
  Checkpointer& checkpointer_;
  SyncRunner& io_threads_;
  Executor& executor_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_LOG_CLOSER_H_
