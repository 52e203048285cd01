#include "broker/log/changes/log_sync.h"

#include "common/base/error/status_macros.h"

namespace conclave::log {
namespace {

// The limits for one write to the journal.
constexpr size_t kMaxLogsPerWrite = 1000;
constexpr size_t kMaxBytesPerWrite = 4 << 20;

}  // namespace

absl::Status LogSync::RunInJournal(std::span<LogSync* const> syncs, uint64_t max_bytes) {
  while (!syncs.empty()) {
    ASSIGN_OR_RETURN(const auto used, RunSomeInJournal(syncs, max_bytes));
    if (used == 0) break;
    syncs = syncs.subspan(used);
  }
  return absl::OkStatus();
}

absl::StatusOr<size_t> LogSync::RunSomeInJournal(std::span<LogSync* const> syncs,
                                                 uint64_t max_bytes) {
  std::shared_ptr<journal::Journal> journal;
  std::vector<journal::Journal::Records> records;
  std::vector<LogSync*> chosen;
  size_t bytes = 0;
  size_t used = 0;
  for (; used < syncs.size() && chosen.size() < kMaxLogsPerWrite && bytes < kMaxBytesPerWrite;
       ++used) {
    auto added = syncs[used]->TakeNewRecords(max_bytes);
    if (!added) continue;
    journal = syncs[used]->journal_;
    bytes += added->batches.size();
    records.push_back(*std::move(added));
    chosen.push_back(syncs[used]);
  }
  if (chosen.empty()) return used;
  const auto written = journal->Write(std::move(records));
  if (written.ok() && !*written) return 0;
  for (LogSync* sync : chosen) sync->is_in_journal_ = true;
  if (!written.ok()) return written.status();
  return used;
}

std::optional<journal::Journal::Records> LogSync::TakeNewRecords(uint64_t max_bytes) {
  if (!may_use_journal_ || journal_ == nullptr) return std::nullopt;
  // Include everything that was appended while this sync was waiting for the disk.
  if (appended_ != nullptr) covers_ = appended_->Get();
  const uint64_t length = new_bytes();
  if (length == 0 || length > max_bytes) return std::nullopt;
  if (auto copy = unsynced_->Take(covers_.segment, new_from_, covers_.byte))
    return journal::Journal::Records{log_, covers_.offset, *std::move(copy), is_void_};
  auto batches = newest_->ReadAt(new_from_, length);
  // If the file cannot be read, or if the log was truncated meanwhile, sync the segments instead.
  if (!batches.ok() || batches->size() != length) return std::nullopt;
  return journal::Journal::Records{log_, covers_.offset, *std::move(batches), is_void_};
}

absl::Status LogSync::Run() {
  if (low_priority_) {
    for (const std::shared_ptr<File>& file : files_) {
      RETURN_IF_ERROR(file->WriteBackInPieces());
    }
  }
  // Include everything that was appended while this sync was waiting for the disk, so that those
  // appends need no sync of their own.
  if (appended_ != nullptr) covers_ = appended_->Get();
  for (const std::shared_ptr<File>& file : files_) {
    RETURN_IF_ERROR(file->Sync());
  }
  return sync_directory_ ? fs_->SyncDirectory(directory_) : absl::OkStatus();
}

void LogSync::BeginWriteback() const {
  for (const std::shared_ptr<File>& file : files_) file->BeginWriteback();
}

}  // namespace conclave::log
