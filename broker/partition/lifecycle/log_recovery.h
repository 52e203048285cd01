#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_LOG_RECOVERY_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_LOG_RECOVERY_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/journal/recovered_journal.h"
#include "broker/partition/disk/data_directory.h"
#include "broker/partition/disk/shard_run_state.h"
#include "broker/partition/disk/sync_runner.h"
#include "broker/partition/lifecycle/replica_opener.h"
#include "common/base/executor/executor.h"
#include "common/base/fs/file_system.h"
#include "common/data/metadata/shard_scope.h"

namespace conclave::broker {

// Opens all logs of a shard that the data directory had when the broker started. I/O threads open
// them in parallel. After an unclean stop, they check the records, which can take minutes, and
// append the records that only the journal has.
//
// Not thread-safe; use it on `executor`. All references must outlive this object. Destroy it after
// the executors have stopped.
class LogRecovery {
 public:
  // Called before another attempt to open a log, for example after there were too few file
  // descriptors. Returns true if the partition is not needed any more and was moved away.
  using Skip = std::function<bool(const DataDirectory::Found&)>;

  LogRecovery(const DataDirectory& directory, FileSystem& fs, ReplicaOpener& opener,
              ShardRunState& run_state, SyncRunner& io_threads, Executor& executor, Skip skip,
              const ShardScope& shard = {});

  // Start() begins to open the logs. `on_finished` is called once, when every log is open, known to
  // be damaged, or skipped. Before that, `on_journal_read` is called once. Its argument describes
  // damage of the journal, and is empty if there is no damage. After such damage, any log may lack
  // its newest records.
  using OnJournalRead = std::function<void(const std::string&)>;
  void Start(std::function<void()> on_finished, OnJournalRead on_journal_read = {});
  bool has_finished() const { return has_finished_; }
  // Logs how far the recovery is, and how long the rest will take. Call this every second; it logs
  // less often.
  void LogProgress();

 private:
  // The progress of the scans. The I/O threads update it.
  struct Progress {
    struct Scan {
      std::atomic<uint64_t> bytes_done{0};
      std::atomic<uint64_t> bytes_total{0};
    };
    explicit Progress(size_t logs) : scans(logs) {}
    std::deque<Scan> scans;
  };

  // Reads the journal of the previous process, and then opens the logs.
  void ReadJournal();
  void OpenAll(absl::StatusOr<std::shared_ptr<const journal::RecoveredJournal>> journaled);
  absl::Status KeepMovedRecords() const;
  void ReportJournal() const;
  void Open(size_t number);
  void Opened(size_t number, ReplicaOpener::OpenedLog log);
  bool ShouldTryAgain(size_t number, const absl::Status& failure);
  void TryAgain(size_t number);
  void FinishedOne();
  void Finish();
  uint64_t ScannedBytes() const;
  // Returns the number of finished logs (open, damaged or skipped), plus the finished fractions of
  // the running scans.
  double FinishedLogs() const;

  const DataDirectory& directory_;
  FileSystem& fs_;
  ReplicaOpener& opener_;
  ShardRunState& run_state_;
  SyncRunner& io_threads_;
  Executor& executor_;
  const Skip skip_;
  const ShardScope shard_;
  std::vector<DataDirectory::Found> found_;
  std::function<void()> on_finished_;
  OnJournalRead on_journal_read_;
  std::shared_ptr<Progress> progress_;
  std::shared_ptr<const journal::RecoveredJournal> journaled_;
  MonotonicTime start_;
  MonotonicTime last_logged_;
  // Maps a log's index in `found_` to the number of attempts to open it that failed with an I/O
  // error.
  std::map<size_t, int> failed_attempts_;
  size_t finished_logs_ = 0;
  bool has_finished_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_LOG_RECOVERY_H_
