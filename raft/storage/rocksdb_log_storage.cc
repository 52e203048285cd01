#include "raft/storage/rocksdb_log_storage.h"

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/listener.h>
#include <rocksdb/options.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "raft/storage/entry_codec.h"
#include "raft/storage/tail_check.h"

namespace conclave::raft {
namespace {

rocksdb::Slice ToSlice(std::string_view bytes) { return {bytes.data(), bytes.size()}; }
std::string_view ToView(const rocksdb::Slice& slice) { return {slice.data(), slice.size()}; }

absl::Status StorageError(const std::string& path, const char* action,
                          const rocksdb::Status& status) {
  return MakeError(v1::STORAGE_ERROR, "cannot ", action, " the Raft log in ", path, ": ",
                   status.ToString());
}

absl::Status InLog(const std::string& path, const std::string& where, const absl::Status& status) {
  return MakeError(ErrorCodeOf(status), "the Raft log in ", path, " cannot be used: ", where, ": ",
                   std::string(status.message()),
                   ". If a majority of the other controllers works, start this controller on a "
                   "newly formatted directory and run 'conclave quorum replace-voter'. Otherwise "
                   "see 'conclave quorum recover --help'. Never use an old copy of the directory, "
                   "because newer votes and changes are missing there");
}

// Remembers errors of RocksDB's background work, after which all writes must fail.
class ErrorListener : public rocksdb::EventListener {
 public:
  void OnBackgroundError(rocksdb::BackgroundErrorReason, rocksdb::Status* status) override {
    if (!status->ok()) failed_ = true;
  }
  bool failed() const { return failed_; }

 private:
  std::atomic<bool> failed_ = false;
};

rocksdb::Options MakeOptions(rocksdb::Env* env, std::shared_ptr<ErrorListener> listener) {
  rocksdb::Options options;
  if (env != nullptr) options.env = env;
  options.create_if_missing = false;
  options.paranoid_checks = true;
  // The default mode silently drops all records of the write-ahead log after the first damaged one.
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  // Detects a log file that became shorter after RocksDB started the next one.
  options.track_and_verify_wals_in_manifest = true;
  // The process must end after a failed sync or flush, so RocksDB must not try to resume.
  options.max_bgerror_resume_count = 0;
  options.listeners.push_back(std::move(listener));
  // The log is small and read only once, so it needs little memory, few open files and no
  // compression.
  options.write_buffer_size = 8 << 20;
  options.max_open_files = 64;
  options.compression = rocksdb::kNoCompression;
  options.keep_log_file_num = 2;
  options.info_log_level = rocksdb::WARN_LEVEL;
  options.max_background_jobs = 1;
  return options;
}

// Detects damage that RocksDB would mistake for an incomplete last write and silently drop.
absl::Status CheckTails(const std::string& path, rocksdb::Env* env) {
  if (env == nullptr) env = rocksdb::Env::Default();
  std::vector<std::string> names;
  // If the directory cannot be read, opening the database fails, too, with a better error.
  if (!env->GetChildren(path, &names).ok()) return absl::OkStatus();
  for (const std::string& name : names) {
    const bool manifest = name.compare(0, 9, "MANIFEST-") == 0;
    const bool log = name.size() > 4 && name.compare(name.size() - 4, 4, ".log") == 0;
    if (!manifest && !log) continue;
    std::string bytes;
    const std::string file = path + "/" + name;
    const rocksdb::Status read = rocksdb::ReadFileToString(env, file, &bytes);
    if (read.IsNotFound()) continue;  // a running node may delete files at any time
    if (!read.ok()) return StorageError(path, "read the files of", read);
    if (const auto damage = FindTailDamage(bytes)) {
      return InLog(path, name,
                   MakeError(v1::STORAGE_ERROR, "the record at byte ", damage->at,
                             " is damaged: complete records follow it, for example at byte ",
                             damage->whole_at));
    }
  }
  return absl::OkStatus();
}

absl::Status CreateDatabase(const std::string& path, const RecoveredState& initial,
                            rocksdb::Env* env) {
  rocksdb::Options options = MakeOptions(env, std::make_shared<ErrorListener>());
  options.create_if_missing = true;
  options.error_if_exists = true;
  rocksdb::DB* raw = nullptr;
  const rocksdb::Status opened = rocksdb::DB::Open(options, path, &raw);
  if (!opened.ok()) return StorageError(path, "create", opened);
  const std::unique_ptr<rocksdb::DB> db(raw);
  rocksdb::WriteBatch batch;
  batch.Put(ToSlice(codec::kFormatKey), codec::EncodeFormat());
  batch.Put(ToSlice(codec::kHardStateKey), codec::EncodeHardState(initial.hard_state));
  for (const Entry& entry : initial.entries) {
    batch.Put(codec::EntryKey(entry.index), codec::EncodeEntry(entry));
  }
  rocksdb::WriteOptions synced;
  synced.sync = true;
  const rocksdb::Status written = db->Write(synced, &batch);
  if (!written.ok()) return StorageError(path, "write the initial state of", written);
  const rocksdb::Status closed = db->Close();
  if (!closed.ok()) return StorageError(path, "close", closed);
  return absl::OkStatus();
}

std::string ParentOf(const std::string& path) {
  const size_t slash = path.find_last_of('/');
  if (slash == std::string::npos) return ".";
  return slash == 0 ? "/" : path.substr(0, slash);
}

absl::Status SyncDirectory(const std::string& path, rocksdb::Env* env) {
  std::unique_ptr<rocksdb::Directory> directory;
  rocksdb::Status status = env->NewDirectory(path, &directory);
  if (status.ok()) status = directory->Fsync();
  if (!status.ok()) return StorageError(path, "sync the directory of", status);
  return absl::OkStatus();
}

// Removes a directory and the files in it. Does nothing if it does not exist.
absl::Status RemoveDirectory(const std::string& path, rocksdb::Env* env) {
  std::vector<std::string> names;
  rocksdb::Status status = env->GetChildren(path, &names);
  if (status.IsNotFound()) return absl::OkStatus();
  for (const std::string& name : names) {
    if (!status.ok()) break;
    if (name == "." || name == "..") continue;
    status = env->DeleteFile(path + "/" + name);
  }
  if (status.ok()) status = env->DeleteDir(path);
  if (!status.ok()) {
    return StorageError(path, "remove an incomplete copy of", status);
  }
  return absl::OkStatus();
}

// Returns false if the directory is missing or has only the files that RocksDB leaves after an
// attempt to open a database that does not exist.
absl::StatusOr<bool> HoldsData(const std::string& path, rocksdb::Env* env) {
  std::vector<std::string> names;
  const rocksdb::Status listed = env->GetChildren(path, &names);
  if (listed.IsNotFound()) return false;
  if (!listed.ok()) return StorageError(path, "look for", listed);
  return std::any_of(names.begin(), names.end(), [](const std::string& name) {
    return name != "." && name != ".." && name != "LOCK" && name.compare(0, 3, "LOG") != 0;
  });
}

bool SameEntry(const Entry& a, const Entry& b) {
  return a.index == b.index && a.term == b.term && a.kind == b.kind && *a.data == *b.data;
}

// Returns OK if the database at `path` contains exactly `initial`.
absl::Status CheckHasInitialState(const std::string& path, const RecoveredState& initial,
                                  rocksdb::Env* env) {
  const auto refused = [&](const std::string& why) {
    return absl::FailedPreconditionError(
        absl::StrCat("the Raft log in ", path, " exists already and ", why,
                     ". Nothing was changed. Choose another directory, or delete this one if its "
                     "data is not needed"));
  };
  auto log = RocksDbLogStorage::OpenReadOnly(path, env);
  if (!log.ok()) {
    return refused(absl::StrCat("cannot be read: ", std::string(log.status().message())));
  }
  const auto state = (*log)->Load();
  if (!state.ok()) {
    return refused(absl::StrCat("cannot be read: ", std::string(state.status().message())));
  }
  if (!(state->hard_state == initial.hard_state) ||
      !std::equal(state->entries.begin(), state->entries.end(), initial.entries.begin(),
                  initial.entries.end(), SameEntry)) {
    return refused(absl::StrCat("has other data: ", state->entries.size(), " entries, term ",
                                state->hard_state.term.value()));
  }
  return absl::OkStatus();
}

}  // namespace

class RocksDbLogStorage::Impl {
 public:
  Impl(std::string path, std::shared_ptr<ErrorListener> listener, std::unique_ptr<rocksdb::DB> db)
      : path_(std::move(path)), listener_(std::move(listener)), db_(std::move(db)) {}

  const std::string& path() const { return path_; }

  absl::Status CheckFormat() {
    std::string value;
    const rocksdb::Status got = db_->Get({}, ToSlice(codec::kFormatKey), &value);
    if (!got.ok()) return StorageError(path_, "read the format of", got);
    const absl::Status format = codec::CheckFormat(value);
    return format.ok() ? format : InLog(path_, "format", format);
  }

  absl::StatusOr<RecoveredState> Load() {
    RecoveredState state;
    std::string value;
    const rocksdb::Status got = db_->Get({}, ToSlice(codec::kHardStateKey), &value);
    if (!got.ok()) return StorageError(path_, "read term and vote from", got);
    auto hard_state = codec::DecodeHardState(value);
    if (!hard_state.ok()) return InLog(path_, "term and vote", hard_state.status());
    state.hard_state = *hard_state;
    ASSIGN_OR_RETURN(const auto removed, LoadRemoved());
    state.removed = removed;
    first_index_ = removed.last.index + 1;
    RETURN_IF_ERROR(LoadEntries(state.entries));
    last_index_ = removed.last.index + state.entries.size();
    return state;
  }

  absl::Status Append(const std::vector<Write>& writes) {
    if (failed_ || listener_->failed()) {
      return MakeError(v1::STORAGE_ERROR, "the Raft log in ", path_,
                       " had a write error, and it is unknown what is on disk. "
                       "Restart the controller");
    }
    rocksdb::WriteBatch batch;
    for (const Write& write : writes) AddToBatch(write, batch);
    rocksdb::WriteOptions synced;
    synced.sync = true;
    const rocksdb::Status written = db_->Write(synced, &batch);
    if (written.ok()) return absl::OkStatus();
    failed_ = true;
    return StorageError(path_, "write to", written);
  }

 private:
  absl::StatusOr<LogPrefix> LoadRemoved() {
    std::string value;
    const rocksdb::Status got = db_->Get({}, ToSlice(codec::kRemovedKey), &value);
    if (got.IsNotFound()) return LogPrefix();
    if (!got.ok()) return StorageError(path_, "read the start of", got);
    auto removed = codec::DecodeRemoved(value);
    if (!removed.ok()) return InLog(path_, "start", removed.status());
    return removed;
  }

  absl::Status LoadEntries(std::vector<Entry>& entries) {
    rocksdb::ReadOptions options;
    options.verify_checksums = true;
    const std::unique_ptr<rocksdb::Iterator> it(db_->NewIterator(options));
    for (it->Seek(codec::EntryKey(first_index_)); it->Valid(); it->Next()) {
      const auto index = codec::ParseEntryKey(ToView(it->key()));
      const LogIndex expected = first_index_ + entries.size();
      const std::string where = absl::StrCat("entry ", expected.value());
      if (!index || *index != expected) {
        return InLog(path_, where, MakeError(v1::STORAGE_ERROR, "the entry is missing"));
      }
      auto entry = codec::DecodeEntry(ToView(it->value()));
      if (!entry.ok()) return InLog(path_, where, entry.status());
      if (entry->index != expected) {
        return InLog(
            path_, where,
            MakeError(v1::STORAGE_ERROR, "the entry is stored with index ", entry->index.value()));
      }
      entries.push_back(*std::move(entry));
    }
    if (!it->status().ok()) return StorageError(path_, "read entries from", it->status());
    return absl::OkStatus();
  }

  void AddToBatch(const Write& write, rocksdb::WriteBatch& batch) {
    if (write.hard_state) {
      batch.Put(ToSlice(codec::kHardStateKey), codec::EncodeHardState(*write.hard_state));
    }
    if (write.truncate_from) {
      for (LogIndex i = *write.truncate_from; i <= last_index_; ++i) {
        batch.Delete(codec::EntryKey(i));
      }
      last_index_ = *write.truncate_from - 1;
    }
    if (write.remove) {
      const LogIndex first = write.remove->last.index + 1;
      batch.DeleteRange(codec::EntryKey(first_index_), codec::EntryKey(first));
      batch.Put(ToSlice(codec::kRemovedKey), codec::EncodeRemoved(*write.remove));
      first_index_ = first;
      last_index_ = std::max(last_index_, first - 1);
    }
    for (const Entry& entry : write.entries) {
      batch.Put(codec::EntryKey(entry.index), codec::EncodeEntry(entry));
      last_index_ = entry.index;
    }
  }

  const std::string path_;
  const std::shared_ptr<ErrorListener> listener_;
  const std::unique_ptr<rocksdb::DB> db_;
  LogIndex first_index_{1};
  LogIndex last_index_;
  bool failed_ = false;
};

RocksDbLogStorage::RocksDbLogStorage(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
RocksDbLogStorage::~RocksDbLogStorage() = default;

absl::Status RocksDbLogStorage::Create(const std::string& path, const RecoveredState& initial,
                                       rocksdb::Env* env) {
  if (env == nullptr) env = rocksdb::Env::Default();
  ASSIGN_OR_RETURN(const auto there, HoldsData(path, env));
  if (there) return CheckHasInitialState(path, initial, env);
  RETURN_IF_ERROR(RemoveDirectory(path, env));
  // The database is created in another directory and renamed when all of it is durable. A database
  // at `path` is therefore always complete, and an incomplete one was never in use.
  const std::string side = path + kTemporarySuffix;
  RETURN_IF_ERROR(RemoveDirectory(side, env));
  RETURN_IF_ERROR(CreateDatabase(side, initial, env));
  RETURN_IF_ERROR(SyncDirectory(side, env));
  const rocksdb::Status renamed = env->RenameFile(side, path);
  if (!renamed.ok()) return StorageError(path, "rename", renamed);
  return SyncDirectory(ParentOf(path), env);
}

absl::StatusOr<std::unique_ptr<RocksDbLogStorage>> RocksDbLogStorage::Open(const std::string& path,
                                                                           rocksdb::Env* env) {
  RETURN_IF_ERROR(CheckTails(path, env));
  auto listener = std::make_shared<ErrorListener>();
  rocksdb::DB* raw = nullptr;
  const rocksdb::Status opened = rocksdb::DB::Open(MakeOptions(env, listener), path, &raw);
  if (!opened.ok()) return StorageError(path, "open", opened);
  auto impl = std::make_unique<Impl>(path, listener, std::unique_ptr<rocksdb::DB>(raw));
  RETURN_IF_ERROR(impl->CheckFormat());
  return std::unique_ptr<RocksDbLogStorage>(new RocksDbLogStorage(std::move(impl)));
}

absl::StatusOr<std::unique_ptr<RocksDbLogStorage>> RocksDbLogStorage::OpenReadOnly(
    const std::string& path, rocksdb::Env* env) {
  RETURN_IF_ERROR(CheckTails(path, env));
  auto listener = std::make_shared<ErrorListener>();
  rocksdb::DB* raw = nullptr;
  const rocksdb::Status opened =
      rocksdb::DB::OpenForReadOnly(MakeOptions(env, listener), path, &raw);
  if (!opened.ok()) return StorageError(path, "open", opened);
  auto impl = std::make_unique<Impl>(path, listener, std::unique_ptr<rocksdb::DB>(raw));
  RETURN_IF_ERROR(impl->CheckFormat());
  return std::unique_ptr<RocksDbLogStorage>(new RocksDbLogStorage(std::move(impl)));
}

absl::StatusOr<RecoveredState> RocksDbLogStorage::Load() { return impl_->Load(); }

absl::Status RocksDbLogStorage::Append(const std::vector<Write>& writes) {
  const auto start = std::chrono::steady_clock::now();
  absl::Status status = impl_->Append(writes);
  const std::chrono::nanoseconds taken = std::chrono::steady_clock::now() - start;
  sync_durations_.Add(Duration::Nanoseconds(taken.count()));
  return status;
}

}  // namespace conclave::raft
