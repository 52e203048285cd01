#include "broker/partition/lifecycle/log_recovery.h"

#include <glog/logging.h>

#include <string>

#include "absl/strings/str_format.h"
#include "broker/journal/kept_records.h"
#include "broker/log/segments/log_damage.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::broker {
namespace {

constexpr Duration kRecoveryRetryDelay = Duration::Seconds(1);
constexpr Duration kLogInterval = Duration::Seconds(2);
// How often a log is opened if that fails without a sign that records are lost.
constexpr int kMaxOpenAttempts = 3;

void LogRetry(const std::string& path, const absl::Status& why) {
  LOG(ERROR) << "cannot open " << path << ". The broker tries again in "
             << kRecoveryRetryDelay.milliseconds() << " ms: " << Describe(why);
}

// Opens a log, which may take minutes.
ReplicaOpener::OpenedLog OpenLog(FileSystem& fs, const std::string& directory,
                                 log::PartitionLog::OpenOptions options) {
  const journal::RecoveredJournal::Log* journaled = options.journaled;
  auto log = log::PartitionLog::Open(fs, directory, std::move(options));
  if (log.ok() || journaled == nullptr) return log;
  if (ErrorCodeOf(log.status()) == v1::OUT_OF_RESOURCES) return log;
  // The journal will be deleted before this log is repaired.
  absl::Status kept = journal::KeepRecords(fs, directory, *journaled);
  return kept.ok() ? std::move(log) : ReplicaOpener::OpenedLog(kept);
}

}  // namespace

LogRecovery::LogRecovery(const DataDirectory& directory, FileSystem& fs, ReplicaOpener& opener,
                         ShardRunState& run_state, SyncRunner& io_threads, Executor& executor,
                         Skip skip, const ShardScope& shard)
    : directory_(directory),
      fs_(fs),
      opener_(opener),
      run_state_(run_state),
      io_threads_(io_threads),
      executor_(executor),
      skip_(std::move(skip)),
      shard_(shard) {
  for (const DataDirectory::Found& found : directory.found()) {
    if (shard.Owns({found.identity.topic_id, found.identity.partition})) found_.push_back(found);
  }
}

void LogRecovery::Start(std::function<void()> on_finished, OnJournalRead on_journal_read) {
  executor_.CheckCurrent();
  on_journal_read_ = std::move(on_journal_read);
  on_finished_ = std::move(on_finished);
  const size_t logs = found_.size();
  progress_ = std::make_shared<Progress>(logs);
  start_ = executor_.clock().Now();
  last_logged_ = start_;
  ReadJournal();
}

void LogRecovery::ReadJournal() {
  // After a clean stop, the logs have all records.
  if (directory_.clean_stop()) return OpenAll(std::make_shared<const journal::RecoveredJournal>());
  io_threads_.RunTask([this, directory = &directory_, executor = &executor_] {
    auto journaled = directory->ReadOldJournal();
    executor->Post(
        [this, journaled = std::move(journaled)]() mutable { OpenAll(std::move(journaled)); });
  });
}

void LogRecovery::OpenAll(
    absl::StatusOr<std::shared_ptr<const journal::RecoveredJournal>> journaled) {
  if (!run_state_.IsRunning()) return;
  absl::Status status = journaled.status();
  if (status.ok()) {
    journaled_ = *std::move(journaled);
    status = KeepMovedRecords();
  }
  if (ErrorCodeOf(status) == v1::OUT_OF_RESOURCES) {
    LogRetry(directory_.journal_path(), status);
    executor_.PostAfter(kRecoveryRetryDelay, [this] { ReadJournal(); });
    return;
  }
  if (!status.ok()) return run_state_.Fail(status);
  ReportJournal();
  if (found_.empty()) return Finish();
  for (size_t i = 0; i < found_.size(); ++i) Open(i);
}

void LogRecovery::ReportJournal() const {
  const bool is_needed = !directory_.clean_stop() && !directory_.found().empty();
  const std::string damage = is_needed ? journaled_->damage() : "";
  if (!damage.empty() && shard_.index == 0) {
    // Without a power loss, the segments should have everything that the journal had.
    LOG(ERROR)
        << "the journal is damaged: " << damage << ". "
        << (directory_.lost_power()
                ? "After the power loss, any log of this broker may lack its newest records. "
                  "The broker copies them from other replicas, and leads no partition with "
                  "flush.policy=fsync before that"
                : "The controller compares the logs of this broker with the other replicas "
                  "before it leads")
        << ". Check the disk";
  }
  if (on_journal_read_) on_journal_read_(damage);
}

// The newest records of a log in stray/ may be in the journal only, which will be deleted.
absl::Status LogRecovery::KeepMovedRecords() const {
  for (const DataDirectory::Missing& moved : directory_.missing()) {
    const PartitionId id{moved.identity.topic_id, moved.identity.partition};
    const auto* records = journaled_->Find(id);
    if (moved.moved_to.empty() || records == nullptr || !shard_.Owns(id)) continue;
    RETURN_IF_ERROR(journal::KeepRecords(fs_, moved.moved_to, *records));
  }
  return absl::OkStatus();
}

void LogRecovery::Open(size_t number) {
  const DataDirectory::Found& found = found_[number];
  log::PartitionLog::OpenOptions open = opener_.OptionsFor(
      {found.identity.topic_id, found.identity.partition}, ReplicaOpener::Origin::kEarlierProcess);
  open.progress = [progress = progress_, number](const log::RecoveryProgress& scan) {
    progress->scans[number].bytes_total = scan.bytes_total;
    progress->scans[number].bytes_done = scan.bytes_done;
  };
  open.journaled = journaled_->Find({found.identity.topic_id, found.identity.partition});
  io_threads_.RunTask([this, number, open = std::move(open), fs = &fs_, executor = &executor_,
                       directory = found.directory, journaled = journaled_]() mutable {
    auto log = OpenLog(*fs, directory, std::move(open));
    executor->Post(
        [this, number, log = std::move(log)]() mutable { Opened(number, std::move(log)); });
  });
}

void LogRecovery::Opened(size_t number, ReplicaOpener::OpenedLog log) {
  if (run_state_.has_failed()) return;
  const DataDirectory::Found& found = found_[number];
  if (!log.ok() && ShouldTryAgain(number, log.status())) {
    LogRetry(found.directory, log.status());
    executor_.PostAfter(kRecoveryRetryDelay, [this, number] { TryAgain(number); });
    return;
  }
  const absl::Status added = opener_.Add(found.directory, found.identity, std::move(log),
                                         ReplicaOpener::Origin::kEarlierProcess);
  CHECK(added.ok()) << added;
  FinishedOne();
}

// The controller does not wait for a log that counts as damaged, although it may be the only one
// with all records. A single failed write or sync must not have that effect.
bool LogRecovery::ShouldTryAgain(size_t number, const absl::Status& failure) {
  if (ErrorCodeOf(failure) == v1::OUT_OF_RESOURCES) return true;
  return !log::DamageOf(failure) && ++failed_attempts_[number] < kMaxOpenAttempts;
}

void LogRecovery::TryAgain(size_t number) {
  if (!run_state_.IsRunning()) return;
  if (!skip_(found_[number])) return Open(number);
  FinishedOne();
}

void LogRecovery::FinishedOne() {
  if (++finished_logs_ < found_.size()) return;
  LOG(INFO) << "opened " << finished_logs_ << " logs in "
            << (executor_.clock().Now() - start_).milliseconds() << " ms after "
            << (directory_.clean_stop() ? "a clean stop" : "an unclean stop") << "; checked "
            << ScannedBytes() << " bytes";
  Finish();
}

void LogRecovery::Finish() {
  journaled_.reset();
  has_finished_ = true;
  on_finished_();
}

uint64_t LogRecovery::ScannedBytes() const {
  uint64_t bytes = 0;
  for (const Progress::Scan& scan : progress_->scans) bytes += scan.bytes_done;
  return bytes;
}

double LogRecovery::FinishedLogs() const {
  auto finished = static_cast<double>(finished_logs_);
  for (const Progress::Scan& scan : progress_->scans) {
    const uint64_t total = scan.bytes_total;
    const uint64_t done = scan.bytes_done;
    if (done < total) finished += static_cast<double>(done) / static_cast<double>(total);
  }
  return finished;
}

void LogRecovery::LogProgress() {
  executor_.CheckCurrent();
  const MonotonicTime now = executor_.clock().Now();
  if (has_finished_ || progress_ == nullptr || now - last_logged_ < kLogInterval) return;
  last_logged_ = now;
  const size_t logs = found_.size();
  const double finished = FinishedLogs();
  std::string left;
  if (finished > 0) {
    const auto elapsed = static_cast<double>((now - start_).milliseconds());
    left = absl::StrFormat("; about %.0f s left",
                           elapsed * (static_cast<double>(logs) - finished) / finished / 1000);
  }
  LOG(INFO) << absl::StrFormat("opening logs: %.1f of %d are open, %d bytes checked", finished,
                               logs, ScannedBytes())
            << left;
}

}  // namespace conclave::broker
