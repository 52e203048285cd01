#include "broker/journal/journal.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/random/entropy.h"

namespace conclave::journal {
namespace {

constexpr size_t kMaxFiles = 3;
// A file has room for this many groups for each log in it. The segments of each log need a sync
// before the file can be reused, so these syncs are few compared to those of the journal.
constexpr uint64_t kGroupsPerLog = 16;
// A file needs room for at most this many bytes of each log. The syncs of the segments are then
// large enough to be efficient, and a larger file would only take longer to fill with zeros.
constexpr uint64_t kMostBytesPerLog = 256 << 10;
// The next file is at most this many times as large as the active one. It must be filled with zeros
// before the active file is full, or each log needs syncs of its own meanwhile.
constexpr uint64_t kMaxGrowthFactor = 4;
constexpr size_t kZerosBytes = 256 << 10;
// A file may not be larger than the free space of the disk divided by this number.
constexpr uint64_t kMinFreeFiles = 32;
// The greatest size of one JournalOffset within a group.
constexpr size_t kMaxOffsetBytes = 40;
// The part of a file after which all logs of the previous file should be synced.
constexpr double kSyncedWhenFull = 0.8;

v1::JournalOffset MakeOffset(const PartitionId& log, Offset offset) {
  v1::JournalOffset proto;
  proto.set_topic_id(log.topic.ToBytes());
  proto.set_partition(log.index.value());
  proto.set_offset(offset.value());
  return proto;
}

// Lengthens the file with zeros.
absl::Status Extend(File& file, uint64_t size) {
  const Slice zeros = Slice::FromString(std::string(kZerosBytes, '\0'));
  while (file.size() < size) {
    const size_t more = std::min<uint64_t>(size - file.size(), kZerosBytes);
    RETURN_IF_ERROR(file.Append(Buffer(zeros.Sub(0, more))));
  }
  RETURN_IF_ERROR(file.WriteBackInPieces());
  return file.Sync();
}

}  // namespace

absl::Status Journal::StoreKey(JournalKey key, const JournalFileSizes& sizes) {
  const std::string path = JoinPath(directory_, kJournalKeyFile);
  const Buffer block(EncodeJournalKeyFile(key, sizes));
  const auto file = fs_.Open(path, FileSystem::OpenMode::kExisting);
  // This works on a full disk. The key lies in one sector, which a disk writes completely or not at
  // all.
  if (file.ok() && (*file)->size() == block.size()) {
    absl::Status written = (*file)->Overwrite(0, block);
    return written.ok() ? (*file)->Sync() : written;
  }
  return WriteFileAtomically(fs_, path, block.ToString());
}

absl::Status Journal::ListFile(int number, uint64_t size) {
  const MutexLock list_lock(list_mutex_);
  listed_[number] = size;
  MutexLock lock(mutex_);
  const JournalKey key = key_;
  lock.Unlock();
  return StoreKey(key, listed_);
}

absl::Status Journal::RemoveOldFiles() {
  ASSIGN_OR_RETURN(const auto entries, fs_.List(directory_));
  for (const DirectoryEntry& entry : entries) {
    if (entry.is_directory || entry.name == kJournalKeyFile) continue;
    absl::Status removed = fs_.RemoveFile(JoinPath(directory_, entry.name));
    if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  }
  // Without this sync, an old file could come back after a crash, in the place of a new one.
  return fs_.SyncDirectory(directory_);
}

absl::Status Journal::Start() {
  RETURN_IF_ERROR(CreateDirectories(fs_, directory_));
  // The new key makes all old files void at once. A crash could otherwise leave some of them, which
  // contain records, without the others, which contain truncations of these records.
  const JournalKey key = EntropySeed();
  absl::Status status = StoreKey(key);
  if (ErrorCodeOf(status) == v1::OUT_OF_RESOURCES) {
    // The disk is full, and the file with the key was lost. Make space for it.
    status = RemoveOldFiles();
    if (status.ok()) status = StoreKey(key);
  }
  if (status.ok()) status = RemoveOldFiles();
  if (!status.ok()) return status;
  const MutexLock write_lock(write_mutex_);
  const MutexLock lock(mutex_);
  key_ = key;
  is_started_ = true;
  return absl::OkStatus();
}

// --- Groups

absl::StatusOr<bool> Journal::Write(std::vector<Records> records) {
  const MutexLock write_lock(write_mutex_);
  if (!failure_.ok()) return failure_;
  std::erase_if(records, [](const Records& log) { return log.is_void->load(); });
  if (records.empty()) return true;
  v1::JournalGroup group;
  std::vector<v1::JournalOffset> ends;
  for (Records& log : records) {
    v1::JournalRecords& added = *group.add_records();
    added.set_topic_id(log.log.topic.ToBytes());
    added.set_partition(log.log.index.value());
    added.set_batches(std::move(log.batches));
    ends.push_back(MakeOffset(log.log, log.end));
  }
  auto written = WriteGroup(group, ends);
  if (!written.ok() || !*written) return written;
  const MutexLock lock(mutex_);
  for (const Records& log : records) active_->contents.Add(log.log, log.end);
  return true;
}

absl::Status Journal::Truncate(const PartitionId& log, Offset end) {
  const MutexLock write_lock(write_mutex_);
  if (!failure_.ok()) return failure_;
  {
    const MutexLock lock(mutex_);
    if (std::none_of(files_.begin(), files_.end(),
                     [&](const auto& file) { return file->contents.HasRecordsFrom(log, end); })) {
      return absl::OkStatus();
    }
  }
  v1::JournalGroup group;
  *group.add_truncations() = MakeOffset(log, end);
  auto written = WriteGroup(group, {});
  if (written.ok() && !*written) {
    // A truncation cannot wait until there is space.
    ASSIGN_OR_RETURN(auto file, CreateFile(options_.min_file_bytes));
    RETURN_IF_ERROR(Add(std::move(file)));
    written = WriteGroup(group, {});
  }
  if (!written.ok()) return written.status();
  if (!*written) {
    return MakeError(v1::OUT_OF_RESOURCES, directory_, ": no file of the journal has free space");
  }
  const MutexLock lock(mutex_);
  for (const auto& file : files_) file->contents.Truncated(log, end);
  return absl::OkStatus();
}

void Journal::FillIn(v1::JournalGroup& group) const {
  group.set_sequence(next_sequence_);
  *group.mutable_previous_ends() = previous_.previous_ends();
  *group.mutable_previous_truncations() = previous_.previous_truncations();
  const MutexLock lock(mutex_);
  group.set_first_needed(FirstNeeded());
}

absl::StatusOr<bool> Journal::WriteGroup(v1::JournalGroup& group,
                                         const std::vector<v1::JournalOffset>& ends) {
  FillIn(group);
  // UseNextFile() may need another group at the end of this file. It repeats these offsets.
  const size_t offsets = ends.size() + static_cast<size_t>(group.truncations_size());
  const uint64_t bytes =
      JournalGroupBytes(group.ByteSizeLong()) + JournalGroupBytes((offsets + 1) * kMaxOffsetBytes);
  if (active_ == nullptr || active_->position + bytes > active_->size) {
    auto found = UseNextFile(bytes);
    if (!found.ok() || !*found) return found;
    FillIn(group);
  }
  return WriteToActive(group, ends);
}

absl::StatusOr<bool> Journal::WriteToActive(const v1::JournalGroup& group,
                                            const std::vector<v1::JournalOffset>& ends) {
  CHECK(failure_.ok()) << "the journal writes after a failure of its disk";
  CHECK_EQ(active_->position % kJournalBlockBytes, 0u) << "a group must begin at a new block";
  std::string blocks = EncodeJournalGroup(group, key_);
  const size_t bytes = blocks.size();
  absl::Status status = active_->file->OverwriteAndSync(active_->position, std::move(blocks));
  if (ErrorCodeOf(status) == v1::OUT_OF_RESOURCES) return false;
  if (!status.ok()) {
    failure_ = status;
    return status;
  }
  previous_.Clear();
  for (const v1::JournalOffset& end : ends) *previous_.add_previous_ends() = end;
  *previous_.mutable_previous_truncations() = group.truncations();
  stored_first_needed_ = group.first_needed();
  next_sequence_ = group.sequence() + 1;
  const MutexLock lock(mutex_);
  if (std::exchange(active_->is_reused, false)) {
    active_->contents.Clear();
    active_->first_sequence = active_->used_bytes = 0;
  }
  if (active_->first_sequence == 0) active_->first_sequence = group.sequence();
  active_->last_sequence = group.sequence();
  active_->position += bytes;
  active_->used_bytes += bytes;
  return true;
}

// --- Files

uint64_t Journal::FirstNeeded() const {
  uint64_t first = next_sequence_;
  for (const auto& file : files_) {
    if (file->contents.IsNeeded()) first = std::min(first, file->first_sequence);
  }
  return first;
}

// Files are reused in the order in which they were written. A truncation in a later file therefore
// exists as long as the records that it concerns.
bool Journal::CanReuse(const JournalFile& file) const {
  if (&file == active_ || file.is_taken || file.contents.IsNeeded()) return false;
  return std::all_of(files_.begin(), files_.end(), [&](const auto& other) {
    return other->first_sequence == 0 || other->first_sequence >= file.first_sequence;
  });
}

Journal::JournalFile* Journal::FindUsableFile() const {
  for (const auto& file : files_) {
    if (CanReuse(*file)) return file.get();
  }
  return nullptr;
}

absl::StatusOr<bool> Journal::UseNextFile(uint64_t bytes) {
  JournalFile* next = nullptr;
  {
    const MutexLock lock(mutex_);
    next = FindUsableFile();
    if (next == nullptr || next->size < kJournalBlockBytes + bytes) return false;
    next->is_taken = true;
  }
  if (next->last_sequence >= stored_first_needed_ && next->last_sequence > 0) {
    // The last group still says that the groups in `next` are needed. If a crash interrupted the
    // first write to `next`, they would look damaged. So first write a group that says the
    // opposite.
    v1::JournalGroup closing;
    FillIn(closing);
    auto written = WriteToActive(closing, {});
    if (!written.ok() || !*written) {
      const MutexLock lock(mutex_);
      next->is_taken = false;
      return written;
    }
  }
  UpdateMaxBytes();
  const MutexLock lock(mutex_);
  next->position = kJournalBlockBytes;
  next->is_reused = true;
  next->is_taken = false;
  active_ = next;
  return true;
}

uint64_t Journal::WantedFileBytes() const {
  uint64_t needed = 0;
  for (const auto& file : files_) {
    if (file->first_sequence == 0) continue;
    const uint64_t groups = file->last_sequence - file->first_sequence + 1;
    const uint64_t group_bytes = file->used_bytes / groups;
    needed = std::max(
        needed, file->contents.logs() * std::min(kGroupsPerLog * group_bytes, kMostBytesPerLog));
  }
  if (active_ != nullptr) needed = std::min(needed, active_->size * kMaxGrowthFactor);
  uint64_t bytes = options_.min_file_bytes;
  while (bytes < options_.max_file_bytes && bytes < needed) bytes *= 2;
  return std::min(bytes, max_bytes_);
}

void Journal::UpdateMaxBytes() {
  const auto free = fs_.FreeBytes(directory_);
  if (!free.ok()) return;
  const MutexLock lock(mutex_);
  max_bytes_ = std::max(options_.min_file_bytes, *free / kMinFreeFiles);
}

bool Journal::NeedsFile() const {
  const MutexLock lock(mutex_);
  if (!is_started_ || options_.min_file_bytes == 0) return false;
  if (files_.empty()) return true;
  if (const JournalFile* next = FindUsableFile()) return next->size < WantedFileBytes();
  return active_ != nullptr && files_.size() < kMaxFiles && active_->position > active_->size / 2;
}

absl::StatusOr<std::unique_ptr<Journal::JournalFile>> Journal::CreateFile(uint64_t size) {
  int number = 0;
  JournalKey key = 0;
  {
    const MutexLock lock(mutex_);
    number = ++last_file_number_;
    key = key_;
  }
  const std::string path = JoinPath(directory_, absl::StrCat(number));
  ASSIGN_OR_RETURN(auto file, fs_.Open(path, FileSystem::OpenMode::kCreateNew));
  absl::Status status = file->Append(Buffer(EncodeJournalKey(key)));
  if (status.ok()) status = Extend(*file, size);
  if (status.ok()) status = fs_.SyncDirectory(directory_);
  if (!status.ok()) {
    // An incomplete file contains no groups, so it does no harm if it cannot be removed.
    fs_.RemoveFile(path).IgnoreError();
    return status;
  }
  auto created = std::make_unique<JournalFile>();
  created->file = std::move(file);
  created->number = number;
  created->size = size;
  return created;
}

bool Journal::ClaimNewFile() {
  if (!NeedsFile() || is_adding_file_.exchange(true)) return false;
  // Another shard may have added a file since the first check.
  if (NeedsFile()) return true;
  is_adding_file_ = false;
  return false;
}

absl::Status Journal::AddFile() {
  const absl::Cleanup release_claim = [this] { is_adding_file_ = false; };
  UpdateMaxBytes();
  JournalFile* grown = nullptr;
  uint64_t size = 0;
  {
    const MutexLock lock(mutex_);
    size = WantedFileBytes();
    grown = FindUsableFile();
    if (grown != nullptr) grown->is_taken = true;
  }
  if (grown != nullptr) {
    absl::Status status = Extend(*grown->file, size);
    if (status.ok()) status = ListFile(grown->number, size);
    const MutexLock lock(mutex_);
    grown->is_taken = false;
    if (status.ok()) grown->size = size;
    return status;
  }
  auto file = CreateFile(size);
  return file.ok() ? Add(*std::move(file)) : file.status();
}

// The file is kept and used even after an error, because the list on disk may contain it.
absl::Status Journal::Add(std::unique_ptr<JournalFile> file) {
  absl::Status listed = ListFile(file->number, file->size);
  const MutexLock lock(mutex_);
  files_.push_back(std::move(file));
  return listed;
}

void Journal::SegmentsSynced(const PartitionId& log, Offset end) {
  const MutexLock lock(mutex_);
  for (const auto& file : files_) file->contents.SegmentsSynced(log, end);
}

std::optional<PartitionId> Journal::NextLogToSync(const ShardScope& shard) {
  const MutexLock lock(mutex_);
  if (active_ == nullptr) return std::nullopt;
  const double filled = static_cast<double>(active_->position) / static_cast<double>(active_->size);
  for (const auto& file : files_) {
    if (file.get() == active_) continue;
    if (auto next = file->contents.NextToSync(filled / kSyncedWhenFull, shard)) return next;
  }
  return std::nullopt;
}

}  // namespace conclave::journal
