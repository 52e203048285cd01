#ifndef CONCLAVE_BROKER_PARTITION_DISK_FILE_WORK_QUEUE_H_
#define CONCLAVE_BROKER_PARTITION_DISK_FILE_WORK_QUEUE_H_

#include <array>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "common/base/executor/executor.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Runs the file operations of partitions on I/O threads, so that the shard
// never waits for them. Each partition has at most one running job. Each lane (a class of work) has
// its own thread, so that urgent work does not wait for long work of other partitions.
//
// Not thread-safe; use it on `executor`. Destroy it after all executors have stopped.
class FileWorkQueue {
 public:
  enum class Lane {
    // Appends wait for this work, such as the creation of a segment.
    kAppends,
    // Truncations, moves of the log start offset, and removals of whole logs.
    kRemovals,
    // Work that is not urgent, such as the deletion of old segment files.
    kBackground,
  };
  static constexpr size_t kLanes = 3;
  using IoThreads = std::array<Executor*, kLanes>;

  struct Job {
    // Runs on an I/O thread, and must own everything that it uses.
    Executor::Task work;
    // Runs on the shard's executor after `work` has finished.
    Executor::Task done;
  };
  // Creates the job just before it runs. Returns nullopt if the job is no longer needed.
  using Begin = absl::AnyInvocable<std::optional<Job>()>;

  // The executors must outlive this object.
  FileWorkQueue(const IoThreads& io_threads, Executor& executor)
      : io_threads_(io_threads), executor_(executor) {}

  // Queues a job. Calls `begin` in a later task, when the I/O thread of `lane` is idle and the
  // partition has no running job. Use PartitionId() for work that belongs to no partition.
  void Add(const PartitionId& id, Lane lane, Begin begin);
  void Add(const PartitionId& id, Lane lane, Job job) {
    Add(id, lane,
        Begin([job = std::move(job)]() mutable { return std::optional(std::move(job)); }));
  }

  bool IsIdle() const { return unfinished_ == 0; }
  // `callback` is called whenever the queue has become idle.
  void SetOnIdle(std::function<void()> callback) { on_idle_ = std::move(callback); }

 private:
  struct Entry {
    PartitionId id;
    size_t lane;
    Begin begin;
  };

  void StartJobsSoon();
  void StartJob(size_t lane);
  void Finish(const PartitionId& id, size_t lane, Executor::Task done);

  const IoThreads io_threads_;
  Executor& executor_;
  std::array<std::deque<Entry>, kLanes> waiting_;
  std::array<bool, kLanes> is_busy_ = {};
  // Maps each partition with a running job to the entries that wait for that job.
  std::map<PartitionId, std::vector<Entry>> running_;
  size_t unfinished_ = 0;
  bool is_scheduled_ = false;
  std::function<void()> on_idle_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_FILE_WORK_QUEUE_H_
