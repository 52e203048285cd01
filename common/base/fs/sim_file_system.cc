#include "common/base/fs/sim_file_system.h"

#include <glog/logging.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/executor/mutex.h"

namespace conclave {
namespace {

absl::Status IoError(const char* operation, const std::string& path, int error) {
  const std::string text = absl::StrCat(operation, " ", path, ": ", std::strerror(error));
  if (error == ENOENT) return absl::NotFoundError(text);
  const bool passes = error == ENOSPC || error == EMFILE;
  return MakeError(passes ? v1::OUT_OF_RESOURCES : v1::STORAGE_ERROR, text);
}

absl::Status Dead(const char* operation, const std::string& path) {
  return MakeError(v1::STORAGE_ERROR, operation, " ", path, ": the simulated machine has stopped");
}

// The result refers to `path`.
using PathParts = std::vector<std::string_view>;
PathParts PartsOf(std::string_view path) {
  PathParts parts;
  parts.reserve(8);
  for (size_t begin = 0; begin <= path.size();) {
    const size_t end = std::min(path.find('/', begin), path.size());
    const std::string_view part = path.substr(begin, end - begin);
    if (!part.empty() && part != ".") parts.push_back(part);
    begin = end + 1;
  }
  return parts;
}

// A disk writes each sector completely or not at all.
constexpr size_t kSectorBytes = 512;

struct Node;
using NodePtr = std::shared_ptr<Node>;
using Names = std::map<std::string, NodePtr, std::less<>>;

// A file or a directory.
struct Node {
  explicit Node(bool is_directory) : is_directory(is_directory) {}

  const bool is_directory;

  // The names in a directory: those that processes see, and those that would survive a crash.
  Names names;
  Names durable_names;

  // The contents of a file: `bytes` is what processes see. The durable contents are the first
  // `kept` of these bytes, followed by `durable_tail`, which has been truncated since the last
  // sync.
  std::string bytes;
  size_t kept = 0;
  std::string durable_tail;
  WallTime last_written;
  // The range [begin, end) that a failed sync has not written. Later syncs skip it. Empty: there is
  // none.
  size_t lost_begin = 0;
  size_t lost_end = 0;
  // The durable contents of sectors that were overwritten since the last sync, by position.
  std::map<size_t, std::string> overwritten;
  // The positions of overwritten sectors that a failed sync has not written.
  std::set<size_t> lost_sectors;
  // The positions of the bytes that the disk cannot read.
  std::set<size_t> unreadable;
  bool locked = false;

  void Overwrite(size_t at, const std::string& changed) {
    for (size_t sector = at / kSectorBytes * kSectorBytes;
         sector < std::min(at + changed.size(), kept); sector += kSectorBytes) {
      overwritten.try_emplace(sector, bytes, sector, std::min(kSectorBytes, kept - sector));
      lost_sectors.erase(sector);
    }
    bytes.replace(at, changed.size(), changed);
  }
  // Restores the durable contents of an overwritten sector.
  void Restore(size_t sector, const std::string& contents) {
    bytes.replace(sector, contents.size(), contents);
  }
  void Truncate(size_t size) {
    CHECK(overwritten.empty()) << "a file that is overwritten was truncated";
    if (size < kept) {
      durable_tail = bytes.substr(size, kept - size) + durable_tail;
      kept = size;
    }
    bytes.resize(size);
    unreadable.erase(unreadable.lower_bound(size), unreadable.end());
    lost_end = std::min(lost_end, size);
  }
  bool HasLost() const { return lost_begin < lost_end; }
  void FailSync() {
    lost_begin = HasLost() ? std::min(lost_begin, kept) : kept;
    lost_end = bytes.size();
    for (const auto& [sector, contents] : overwritten) lost_sectors.insert(sector);
  }
  void Rewrite(size_t from) {
    lost_end = std::min(lost_end, from);
    lost_sectors.erase(lost_sectors.lower_bound(from), lost_sectors.end());
  }
  void Sync() {
    std::erase_if(overwritten,
                  [this](const auto& entry) { return !lost_sectors.contains(entry.first); });
    kept = HasLost() ? lost_begin : bytes.size();
    durable_tail.clear();
  }
  void Crash(Random& random, double zero_tails) {
    for (const auto& [sector, contents] : overwritten) {
      if (lost_sectors.contains(sector) || random.Chance(0.5)) Restore(sector, contents);
    }
    overwritten.clear();
    lost_sectors.clear();
    const bool truncation_survives = durable_tail.empty() || random.Chance(0.5);
    if (!truncation_survives) {
      bytes = bytes.substr(0, kept) + durable_tail;
    } else {
      const size_t unsynced = bytes.size() - kept;
      const size_t survive = random.Below(unsynced + 1);
      bytes.resize(kept + survive);
      if (random.Chance(zero_tails)) bytes.append(random.Below(unsynced - survive + 1), '\0');
    }
    lost_end = 0;
    Sync();
  }
};

// A change of one or more names that survives a crash completely or not at all.
struct NameChange {
  struct Setting {
    NodePtr directory;
    std::string name;
    NodePtr node;  // nullptr: the name was removed.
    NodePtr before;
  };
  std::vector<Setting> settings;

  // Returns true if `other` depends on this change, so that it can survive only if this one does.
  bool Concerns(const NameChange& other) const {
    for (const Setting& a : settings) {
      for (const Setting& b : other.settings) {
        if (a.directory == b.directory && a.name == b.name) return true;
        if (a.node != nullptr && (a.node == b.node || a.node == b.before)) return true;
      }
    }
    return false;
  }
  bool Touches(const NodePtr& directory) const {
    return std::any_of(settings.begin(), settings.end(),
                       [&](const Setting& s) { return s.directory == directory; });
  }
  void Apply(Names Node::*names) const {
    for (const Setting& s : settings) {
      if (s.node == nullptr) {
        ((*s.directory).*names).erase(s.name);
      } else {
        ((*s.directory).*names)[s.name] = s.node;
      }
    }
  }
};

}  // namespace

class SimFileSystem::Disk {
 public:
  explicit Disk(const Options& options)
      : capacity(options.capacity_bytes), zero_tails(options.zero_tails), clock(options.clock) {}

  // The result of looking up a path: the directory, the name in it, and the file or directory with
  // that name, if it exists.
  struct Place {
    NodePtr directory;
    std::string name;
    NodePtr node;
    int error = 0;  // The reason why the directory does not exist; otherwise 0.
  };

  Place Find(const std::string& path) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    Place place;
    place.node = root;
    for (const std::string_view part : PartsOf(path)) {
      if (place.node == nullptr) return {nullptr, "", nullptr, ENOENT};
      if (!place.node->is_directory) return {nullptr, "", nullptr, ENOTDIR};
      place.directory = std::move(place.node);
      place.name = part;
      const auto it = place.directory->names.find(part);
      place.node = it == place.directory->names.end() ? nullptr : it->second;
    }
    return place;
  }

  // Counts one change. Returns false if the machine has stopped.
  bool Step() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    if (stopped) return false;
    if (steps_to_stop == 0) {
      stopped = true;
      return false;
    }
    --steps_to_stop;
    ++operations;
    return true;
  }

  void Change(NameChange change) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    change.Apply(&Node::names);
    pending.push_back(std::move(change));
  }

  WallTime WallNow() const { return clock == nullptr ? WallTime() : clock->WallNow(); }

  bool SyncFails() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    return syncs_to_failure > 0 && --syncs_to_failure == 0;
  }
  bool AppendFails(const std::string& path) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    if (!failing_suffix.empty() && path.ends_with(failing_suffix)) return true;
    return appends_to_failure > 0 && --appends_to_failure == 0;
  }

  void SyncNames(const NodePtr& directory) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    // The newest change comes first.
    std::vector<size_t> due;
    for (size_t i = pending.size(); i-- > 0;) {
      bool is_due = pending[i].Touches(directory);
      for (const size_t later : due) is_due = is_due || pending[i].Concerns(pending[later]);
      if (is_due) due.push_back(i);
    }
    for (auto i = due.rbegin(); i != due.rend(); ++i) {
      pending[*i].Apply(&Node::durable_names);
      pending[*i].settings.clear();
    }
    std::erase_if(pending, [](const NameChange& change) { return change.settings.empty(); });
  }

  void SyncAll() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    for (const NameChange& change : pending) change.Apply(&Node::durable_names);
    pending.clear();
    ForEachFile(*root, [](Node& file) { file.Sync(); });
  }
  void FailSyncAll() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    ForEachFile(*root, [](Node& file) { file.FailSync(); });
  }

  void Crash(Random& random) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    std::vector<const NameChange*> lost;
    for (const NameChange& change : pending) {
      const bool possible = std::none_of(lost.begin(), lost.end(), [&](const NameChange* earlier) {
        return earlier->Concerns(change);
      });
      if (possible && random.Chance(0.5)) {
        change.Apply(&Node::durable_names);
      } else {
        lost.push_back(&change);
      }
    }
    pending.clear();
    used = 0;
    ++boots;
    CrashBelow(*root, random);
    Revive();
  }

  // Makes all open files unusable, releases all locks, cancels planned failures, and starts the
  // machine again.
  void Revive() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    ++incarnation;
    stopped = false;
    steps_to_stop = std::numeric_limits<uint64_t>::max();
    syncs_to_failure = 0;
    appends_to_failure = 0;
    for (const auto& weak : locked) {
      if (const NodePtr node = weak.lock()) node->locked = false;
    }
    locked.clear();
  }

  mutable Mutex mutex;
  const NodePtr root ABSL_GUARDED_BY(mutex) = std::make_shared<Node>(true);
  // Changes of names that are not durable yet, the oldest first.
  std::vector<NameChange> pending ABSL_GUARDED_BY(mutex);
  uint64_t capacity ABSL_GUARDED_BY(mutex);
  size_t open_files ABSL_GUARDED_BY(mutex) = 0;
  size_t open_files_max ABSL_GUARDED_BY(mutex) = std::numeric_limits<size_t>::max();
  const double zero_tails;
  const Clock* const clock;
  uint64_t used ABSL_GUARDED_BY(mutex) = 0;
  // Increases when all open files become unusable and all locks are released.
  uint64_t incarnation ABSL_GUARDED_BY(mutex) = 0;
  uint64_t boots ABSL_GUARDED_BY(mutex) = 1;
  bool stopped ABSL_GUARDED_BY(mutex) = false;
  uint64_t steps_to_stop ABSL_GUARDED_BY(mutex) = std::numeric_limits<uint64_t>::max();
  uint64_t operations ABSL_GUARDED_BY(mutex) = 0;
  int syncs_to_failure ABSL_GUARDED_BY(mutex) = 0;
  int appends_to_failure ABSL_GUARDED_BY(mutex) = 0;
  std::string failing_suffix ABSL_GUARDED_BY(mutex);
  std::vector<std::weak_ptr<Node>> locked ABSL_GUARDED_BY(mutex);

 private:
  static void ForEachFile(const Node& directory, const std::function<void(Node&)>& visit) {
    for (const auto& [name, node] : directory.names) {
      if (node->is_directory) {
        ForEachFile(*node, visit);
      } else {
        visit(*node);
      }
    }
  }

  void CrashBelow(Node& directory, Random& random) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex) {
    directory.names = directory.durable_names;
    for (auto& [name, node] : directory.names) {
      if (node->is_directory) {
        CrashBelow(*node, random);
      } else {
        node->Crash(random, zero_tails);
        used += node->bytes.size();
      }
    }
  }
};

class SimFileSystem::SimFile : public File {
 public:
  SimFile(std::shared_ptr<Disk> disk, std::string path, NodePtr node, bool writable)
      : disk_(std::move(disk)),
        path_(std::move(path)),
        node_(std::move(node)),
        writable_(writable),
        incarnation_(disk_->incarnation),
        size_(node_->bytes.size()) {
    ++disk_->open_files;
  }
  ~SimFile() override {
    const MutexLock lock(disk_->mutex);
    --disk_->open_files;
  }

  const std::string& path() const override { return path_; }
  uint64_t size() const override {
    const MutexLock lock(disk_->mutex);
    return size_;
  }

  absl::Status Append(const Buffer& bytes) override {
    const MutexLock lock(disk_->mutex);
    if (Gone() || !disk_->Step()) return Dead("append to", path_);
    if (!writable_) return IoError("append to", path_, EBADF);
    CHECK_EQ(size_, node_->bytes.size()) << path_ << " is written through two open files";
    if (disk_->AppendFails(path_)) return IoError("append to", path_, EIO);
    if (disk_->used + bytes.size() > disk_->capacity) return IoError("append to", path_, ENOSPC);
    for (const Slice& slice : bytes.slices()) node_->bytes.append(slice.data(), slice.size());
    disk_->used += bytes.size();
    size_ = node_->bytes.size();
    node_->last_written = disk_->WallNow();
    return absl::OkStatus();
  }

  absl::StatusOr<std::string> ReadAt(uint64_t offset, size_t length) const override {
    const MutexLock lock(disk_->mutex);
    if (Gone() || disk_->stopped) return Dead("read", path_);
    if (offset >= node_->bytes.size()) return std::string();
    const auto unreadable = node_->unreadable.lower_bound(offset);
    if (unreadable != node_->unreadable.end() && *unreadable - offset < length) {
      return IoError("read", path_, EIO);
    }
    return node_->bytes.substr(offset, length);
  }

  absl::Status Truncate(uint64_t size) override {
    const MutexLock lock(disk_->mutex);
    if (Gone() || !disk_->Step()) return Dead("truncate", path_);
    if (!writable_) return IoError("truncate", path_, EINVAL);
    CHECK_EQ(size_, node_->bytes.size()) << path_ << " is written through two open files";
    CHECK_LE(size, size_) << path_ << " would be lengthened";
    disk_->used -= size_ - size;
    node_->Truncate(size);
    size_ = size;
    node_->last_written = disk_->WallNow();
    return absl::OkStatus();
  }

  absl::Status Overwrite(uint64_t offset, const Buffer& bytes) override {
    const MutexLock lock(disk_->mutex);
    if (Gone() || !disk_->Step()) return Dead("overwrite", path_);
    if (!writable_) return IoError("overwrite", path_, EBADF);
    CHECK_LE(offset + bytes.size(), node_->bytes.size()) << path_ << " would be lengthened";
    node_->Overwrite(offset, bytes.ToString());
    node_->last_written = disk_->WallNow();
    return absl::OkStatus();
  }

  absl::Status Rewrite(uint64_t from) override {
    const MutexLock lock(disk_->mutex);
    if (Gone() || !disk_->Step()) return Dead("rewrite", path_);
    if (!writable_) return IoError("rewrite", path_, EBADF);
    node_->Rewrite(from);
    return absl::OkStatus();
  }

  absl::Status Sync() override {
    const MutexLock lock(disk_->mutex);
    if (Gone() || !disk_->Step()) return Dead("sync", path_);
    if (disk_->SyncFails()) {
      node_->FailSync();
      return IoError("sync", path_, EIO);
    }
    node_->Sync();
    return absl::OkStatus();
  }

  // Success makes nothing durable. After a failure, later syncs skip the data.
  absl::Status WriteBack() override {
    const MutexLock lock(disk_->mutex);
    if (Gone() || !disk_->Step()) return Dead("write back", path_);
    if (!disk_->SyncFails()) return absl::OkStatus();
    node_->FailSync();
    return IoError("write back", path_, EIO);
  }

  absl::StatusOr<WallTime> LastWritten() const override {
    const MutexLock lock(disk_->mutex);
    if (Gone() || disk_->stopped) return Dead("stat", path_);
    return node_->last_written;
  }

 private:
  bool Gone() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(disk_->mutex) {
    return incarnation_ != disk_->incarnation;
  }

  const std::shared_ptr<Disk> disk_;
  const std::string path_;
  const NodePtr node_;
  const bool writable_;
  const uint64_t incarnation_;
  uint64_t size_ ABSL_GUARDED_BY(disk_->mutex);
};

class SimFileSystem::SimLock : public FileLock {
 public:
  SimLock(std::shared_ptr<Disk> disk, NodePtr node)
      : disk_(std::move(disk)), node_(std::move(node)), incarnation_(disk_->incarnation) {}
  ~SimLock() override {
    const MutexLock lock(disk_->mutex);
    // After Crash() or KillProcess(), another process may hold the lock.
    if (incarnation_ == disk_->incarnation) node_->locked = false;
  }

 private:
  const std::shared_ptr<Disk> disk_;
  const NodePtr node_;
  const uint64_t incarnation_;
};

SimFileSystem::SimFileSystem() : SimFileSystem(Options()) {}
SimFileSystem::SimFileSystem(Options options) : disk_(std::make_shared<Disk>(options)) {}
SimFileSystem::~SimFileSystem() = default;

absl::StatusOr<std::unique_ptr<File>> SimFileSystem::Open(const std::string& path, OpenMode mode) {
  const MutexLock lock(disk_->mutex);
  if (disk_->stopped) return Dead("open", path);
  Disk::Place place = disk_->Find(path);
  if (place.error != 0) return IoError("open", path, place.error);
  if (disk_->open_files >= disk_->open_files_max) return IoError("open", path, EMFILE);
  const bool writable = mode != OpenMode::kReadOnly;
  if (place.node == nullptr) {
    if (mode == OpenMode::kReadOnly || mode == OpenMode::kExisting) {
      return IoError("open", path, ENOENT);
    }
    if (!disk_->Step()) return Dead("open", path);
    place.node = std::make_shared<Node>(false);
    disk_->Change({{{place.directory, place.name, place.node, nullptr}}});
  } else if (mode == OpenMode::kCreateNew || mode == OpenMode::kCreateBriefly) {
    return IoError("open", path, EEXIST);
  } else if (place.node->is_directory) {
    return IoError("open", path, EISDIR);
  }
  return std::make_unique<SimFile>(disk_, path, place.node, writable);
}

absl::Status SimFileSystem::CreateDirectory(const std::string& path) {
  const MutexLock lock(disk_->mutex);
  const Disk::Place place = disk_->Find(path);
  if (place.error != 0) return IoError("make directory", path, place.error);
  if (place.node != nullptr && !place.node->is_directory) {
    return IoError("make directory", path, EEXIST);
  }
  if (disk_->stopped) return Dead("make directory", path);
  if (place.node != nullptr) return absl::OkStatus();
  if (!disk_->Step()) return Dead("make directory", path);
  disk_->Change({{{place.directory, place.name, std::make_shared<Node>(true), nullptr}}});
  return absl::OkStatus();
}

absl::Status SimFileSystem::SyncDirectory(const std::string& path) {
  const MutexLock lock(disk_->mutex);
  const Disk::Place place = disk_->Find(path);
  if (place.error != 0) return IoError("open directory", path, place.error);
  if (place.node == nullptr) return IoError("open directory", path, ENOENT);
  if (!place.node->is_directory) return IoError("open directory", path, ENOTDIR);
  if (!disk_->Step()) return Dead("sync directory", path);
  if (disk_->SyncFails()) return IoError("sync directory", path, EIO);
  disk_->SyncNames(place.node);
  return absl::OkStatus();
}

absl::Status SimFileSystem::SyncAll(const std::string& path) {
  const MutexLock lock(disk_->mutex);
  const Disk::Place place = disk_->Find(path);
  if (place.error != 0) return IoError("open directory", path, place.error);
  if (place.node == nullptr) return IoError("open directory", path, ENOENT);
  if (!place.node->is_directory) return IoError("open directory", path, ENOTDIR);
  if (!disk_->Step()) return Dead("sync the disk of", path);
  if (disk_->SyncFails()) {
    disk_->FailSyncAll();
    return IoError("sync the disk of", path, EIO);
  }
  disk_->SyncAll();
  return absl::OkStatus();
}

absl::Status SimFileSystem::Rename(const std::string& from, const std::string& to) {
  const MutexLock lock(disk_->mutex);
  const std::string both = absl::StrCat(from, " to ", to);
  const Disk::Place old_place = disk_->Find(from);
  const Disk::Place new_place = disk_->Find(to);
  if (old_place.error != 0) return IoError("rename", both, old_place.error);
  if (old_place.node == nullptr) return IoError("rename", both, ENOENT);
  if (new_place.error != 0) return IoError("rename", both, new_place.error);
  if (old_place.directory == nullptr || new_place.directory == nullptr) {
    return IoError("rename", both, EBUSY);
  }
  if (new_place.node != nullptr && new_place.node != old_place.node) {
    if (!old_place.node->is_directory && new_place.node->is_directory) {
      return IoError("rename", both, EISDIR);
    }
    if (old_place.node->is_directory && !new_place.node->is_directory) {
      return IoError("rename", both, ENOTDIR);
    }
    if (!new_place.node->names.empty()) return IoError("rename", both, ENOTEMPTY);
  }
  const PathParts from_parts = PartsOf(from);
  const PathParts to_parts = PartsOf(to);
  if (old_place.node->is_directory && to_parts.size() > from_parts.size() &&
      std::equal(from_parts.begin(), from_parts.end(), to_parts.begin())) {
    return IoError("rename", both, EINVAL);
  }
  if (!disk_->Step()) return Dead("rename", both);
  if (new_place.node == old_place.node) return absl::OkStatus();
  if (new_place.node != nullptr) disk_->used -= new_place.node->bytes.size();
  disk_->Change({{{old_place.directory, old_place.name, nullptr, old_place.node},
                  {new_place.directory, new_place.name, old_place.node, new_place.node}}});
  return absl::OkStatus();
}

absl::Status SimFileSystem::RemoveFile(const std::string& path) {
  const MutexLock lock(disk_->mutex);
  const Disk::Place place = disk_->Find(path);
  if (place.error != 0) return IoError("remove", path, place.error);
  if (place.node == nullptr) return IoError("remove", path, ENOENT);
  if (place.node->is_directory) return IoError("remove", path, EISDIR);
  if (!disk_->Step()) return Dead("remove", path);
  disk_->used -= place.node->bytes.size();
  disk_->Change({{{place.directory, place.name, nullptr, place.node}}});
  return absl::OkStatus();
}

absl::Status SimFileSystem::RemoveDirectory(const std::string& path) {
  const MutexLock lock(disk_->mutex);
  const Disk::Place place = disk_->Find(path);
  if (place.error != 0) return IoError("remove directory", path, place.error);
  if (place.node == nullptr) return IoError("remove directory", path, ENOENT);
  if (!place.node->is_directory) return IoError("remove directory", path, ENOTDIR);
  if (!place.node->names.empty()) return IoError("remove directory", path, ENOTEMPTY);
  if (place.directory == nullptr) return IoError("remove directory", path, EBUSY);
  if (!disk_->Step()) return Dead("remove directory", path);
  disk_->Change({{{place.directory, place.name, nullptr, place.node}}});
  return absl::OkStatus();
}

absl::StatusOr<bool> SimFileSystem::Exists(const std::string& path) {
  const MutexLock lock(disk_->mutex);
  if (disk_->stopped) return Dead("stat", path);
  return disk_->Find(path).node != nullptr;
}

absl::StatusOr<uint64_t> SimFileSystem::FreeBytes(const std::string& path) {
  const MutexLock lock(disk_->mutex);
  if (disk_->stopped) return Dead("statvfs", path);
  return disk_->capacity - std::min(disk_->used, disk_->capacity);
}

std::string SimFileSystem::BootId() {
  const MutexLock lock(disk_->mutex);
  return absl::StrCat("boot-", disk_->boots);
}

absl::StatusOr<std::vector<DirectoryEntry>> SimFileSystem::List(const std::string& path) {
  const MutexLock lock(disk_->mutex);
  if (disk_->stopped) return Dead("list", path);
  const Disk::Place place = disk_->Find(path);
  if (place.error != 0) return IoError("list", path, place.error);
  if (place.node == nullptr) return IoError("list", path, ENOENT);
  if (!place.node->is_directory) return IoError("list", path, ENOTDIR);
  std::vector<DirectoryEntry> entries;
  for (const auto& [name, node] : place.node->names) {
    entries.push_back({name, node->is_directory, node->bytes.size()});
  }
  return entries;
}

absl::StatusOr<std::unique_ptr<FileLock>> SimFileSystem::Lock(const std::string& path) {
  if (auto made = Open(path, OpenMode::kCreate); !made.ok()) {
    return absl::IsNotFound(made.status()) ? IoError("open lock file", path, ENOENT)
                                           : made.status();
  }
  const MutexLock lock(disk_->mutex);
  const NodePtr node = disk_->Find(path).node;
  if (node->locked) {
    return MakeError(v1::STORAGE_ERROR, path, " is locked: another process uses this directory");
  }
  node->locked = true;
  disk_->locked.push_back(node);
  return std::make_unique<SimLock>(disk_, node);
}

void SimFileSystem::Crash(Random& random) {
  const MutexLock lock(disk_->mutex);
  disk_->Crash(random);
}
void SimFileSystem::KillProcess() {
  const MutexLock lock(disk_->mutex);
  disk_->Revive();
}
void SimFileSystem::FailSync(int nth) {
  const MutexLock lock(disk_->mutex);
  disk_->syncs_to_failure = nth;
}
void SimFileSystem::FailAppendsTo(std::string suffix) {
  const MutexLock lock(disk_->mutex);
  disk_->failing_suffix = std::move(suffix);
}

void SimFileSystem::FailAppend(int nth) {
  const MutexLock lock(disk_->mutex);
  disk_->appends_to_failure = nth;
}
void SimFileSystem::SetCapacity(uint64_t bytes) {
  const MutexLock lock(disk_->mutex);
  disk_->capacity = bytes;
}

void SimFileSystem::SetOpenFilesMax(size_t files) {
  const MutexLock lock(disk_->mutex);
  disk_->open_files_max = files;
}

size_t SimFileSystem::open_files() const {
  const MutexLock lock(disk_->mutex);
  return disk_->open_files;
}

void SimFileSystem::FlipBits(const std::string& path, uint64_t offset, uint8_t flipped_bits) {
  const MutexLock lock(disk_->mutex);
  const NodePtr node = disk_->Find(path).node;
  CHECK(node != nullptr) << path;
  CHECK_LT(offset, node->bytes.size()) << path;
  node->bytes[offset] = static_cast<char>(node->bytes[offset] ^ flipped_bits);
}

void SimFileSystem::MakeUnreadable(const std::string& path, uint64_t offset) {
  const MutexLock lock(disk_->mutex);
  const NodePtr node = disk_->Find(path).node;
  CHECK(node != nullptr) << path;
  CHECK_LT(offset, node->bytes.size()) << path;
  node->unreadable.insert(offset);
}

void SimFileSystem::StopAfter(uint64_t operations) {
  const MutexLock lock(disk_->mutex);
  disk_->steps_to_stop = operations;
}
uint64_t SimFileSystem::operations() const {
  const MutexLock lock(disk_->mutex);
  return disk_->operations;
}
uint64_t SimFileSystem::DurableSize(const std::string& path) const {
  const MutexLock lock(disk_->mutex);
  const NodePtr seen = disk_->Find(path).node;
  NodePtr durable = disk_->root;
  for (const std::string_view part : PartsOf(path)) {
    const auto it = durable->durable_names.find(part);
    if (it == durable->durable_names.end()) return 0;
    durable = it->second;
  }
  return durable == seen && !durable->is_directory ? durable->kept : 0;
}

std::string SimFileSystem::ReadDurable(const std::string& path, uint64_t offset,
                                       size_t length) const {
  const uint64_t size = DurableSize(path);
  if (offset >= size) return "";
  const MutexLock lock(disk_->mutex);
  const NodePtr node = disk_->Find(path).node;
  const size_t end = std::min<uint64_t>(size, offset + length);
  std::string read = node->bytes.substr(offset, end - offset);
  for (auto it = node->overwritten.lower_bound(offset / kSectorBytes * kSectorBytes);
       it != node->overwritten.end() && it->first < end; ++it) {
    const auto& [sector, durable] = *it;
    const size_t from = std::max<size_t>(sector, offset);
    const size_t to = std::min(sector + durable.size(), end);
    if (from < to) read.replace(from - offset, to - from, durable, from - sector, to - from);
  }
  return read;
}

uint64_t SimFileSystem::used_bytes() const {
  const MutexLock lock(disk_->mutex);
  return disk_->used;
}

}  // namespace conclave
