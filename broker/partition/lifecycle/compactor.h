#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_COMPACTOR_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_COMPACTOR_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/changes/file_change.h"
#include "broker/partition/disk/free_space_monitor.h"
#include "broker/partition/disk/shard_run_state.h"
#include "broker/partition/lifecycle/adjustable_timer.h"
#include "broker/partition/reads/async_batch_reader.h"
#include "broker/partition/reads/read_scheduler.h"
#include "broker/partition/replica/file_change_runner.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica/replica.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Compacts the logs of this broker, one at a time, whether it leads or follows them. It reads and
// writes records in short steps on the executor `background`. If a log fails, it continues with the
// others and tries again later.
//
// A broker that is cut off from the controllers does not learn that compaction was switched off. So
// the compactor first notes the end of each log, then waits until the controller has confirmed the
// metadata, and compacts only up to these ends.
//
// A *costly* log has records that are far larger after decompression, so its pass can take hours.
// Costly logs take turns with each other, and the compactor continues with the others meanwhile.
//
// Not thread-safe; use it on `executor`. All references must outlive this object. Destroy it after
// the executors have stopped.
class Compactor {
 public:
  // The compaction settings. BrokerConfig documents each of them.
  struct Options {
    Duration check_interval = Duration::Seconds(15);
    size_t key_bytes = size_t{128} << 20;
    uint64_t bytes_per_second = 0;
  };
  struct Failure {
    // The error of the last attempt.
    absl::Status error;
    // The time of the first failed attempt.
    MonotonicTime since;
    MonotonicTime retry_at;
  };
  // The compaction counters of all logs since the start of the process.
  struct Totals {
    uint64_t passes = 0;
    uint64_t read_bytes = 0;
    uint64_t written_bytes = 0;
  };

  // Returns true if this shard has applied every metadata change that was committed before the
  // given time.
  using HasMetadataOf = std::function<bool(MonotonicTime)>;

  Compactor(const Options& options, HasMetadataOf has_metadata_of,
            LocalPartitionRegistry& partitions, FileChangeRunner& changes, ReadScheduler& reads,
            ShardRunState& run_state, FreeSpaceMonitor& space, Executor& executor,
            Executor& background)
      : options_(options),
        has_metadata_of_(std::move(has_metadata_of)),
        partitions_(partitions),
        changes_(changes),
        reads_(reads),
        run_state_(run_state),
        space_(space),
        executor_(executor),
        background_(background) {}

  // Begins to check the logs regularly. The compactor ends when the broker stops.
  void Start();
  // Applies new settings. A new `key_bytes` does not affect the compaction pass that is running.
  void SetOptions(const Options& options);

  // Returns the partitions whose last compaction has failed. Some may have been removed since.
  const std::map<PartitionId, Failure>& failures() const { return failures_; }
  const Totals& totals() const { return totals_; }

 private:
  struct QueuedLog {
    PartitionId id;
    // The last stable offset when the log was queued. Compaction ignores later records.
    Offset end;
  };
  // The work for one replica: checking whether compaction is due, and then compacting the log.
  struct Job;
  using JobPtr = std::shared_ptr<Job>;

  MonotonicTime Now() const { return executor_.clock().Now(); }
  // Returns the replica to compact; nullptr if the log is not open here, or if its topic is not
  // compacted.
  Replica* FindCompacted(const PartitionId& id);
  void QueueLogs();
  void AwaitMetadataOf(MonotonicTime time);
  void CheckNextLog();
  void CheckNextCostlyLog();
  void BeginJob(const Replica& replica, Offset end, bool is_costly);
  // If the job's log turns out to be costly, moves it to `costly_`, so that other logs continue.
  void YieldIfCostly(Job& job);
  // Queues the job's next file operation, which Advance() creates when no other file operation of
  // the log is running. Continue() gets the result.
  void ScheduleAdvance(const JobPtr& job, const Replica& replica);
  absl::StatusOr<std::optional<log::FileChange>> Advance(Job& job, Replica& replica);
  // Creates a compaction pass in `job` if the replica's log needs compaction.
  void Plan(Job& job, Replica& replica);
  void Continue(const JobPtr& job, Replica* replica, const absl::Status& result);
  void RunStep(const JobPtr& job);
  // Counts the bytes of the last compaction step, and computes when the rate limit allows the next
  // step.
  void CountStep(Job& job);
  void EndJob(const JobPtr& job, const Replica* replica);
  void ReportPass(const Job& job, const Replica& replica);
  void ReportFailure(const Replica& replica, const absl::Status& error);
  // Reads the records at `offset`. If the replica cannot read them, it reports the damage and is
  // repaired.
  void CheckForDamage(const PartitionId& id, Offset offset);

  Options options_;
  const HasMetadataOf has_metadata_of_;
  LocalPartitionRegistry& partitions_;
  FileChangeRunner& changes_;
  ReadScheduler& reads_;
  ShardRunState& run_state_;
  FreeSpaceMonitor& space_;
  Executor& executor_;
  Executor& background_;
  AdjustableTimer pause_{options_.check_interval, executor_, [this] { QueueLogs(); }};
  // The logs that the compactor checks before its next pause.
  std::deque<QueuedLog> queue_;
  // The logs whose records are far larger after decompression. The compactor works on the first
  // one, and the others wait for it.
  std::deque<QueuedLog> costly_;
  // True if a log has been compacted since QueueLogs(). The compactor then checks the logs again
  // without a pause.
  bool has_compacted_ = false;
  MonotonicTime next_step_at_;
  std::map<PartitionId, Failure> failures_;
  std::map<PartitionId, AsyncBatchReader> damage_checks_;
  Totals totals_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_COMPACTOR_H_
