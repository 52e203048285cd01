#include "broker/partition/data_directory.h"

#include <glog/logging.h>

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/log/boot_file.h"
#include "broker/log/clean_stop.h"
#include "broker/log/partition_log.h"
#include "common/error/error.h"
#include "common/identity/identity.h"
#include "common/snapshot/snapshot_directory.h"

namespace conclave::broker {
namespace {

constexpr char kNew[] = "new";
constexpr char kDeleted[] = "deleted";
constexpr char kDamaged[] = "damaged";
constexpr char kStray[] = "stray";
constexpr char kJournal[] = "journal";
constexpr char kSetAside[] = "set-aside";

// Create() syncs the files of up to this many partitions one by one. More partitions share one sync
// of the whole disk, which also waits for the data of other programs. This is also the number of
// files that Create() keeps open at the same time.
constexpr size_t kMaxWithOwnSyncs = 64;
// The maximum number of new partitions that share one sync of the disk.
constexpr size_t kMaxWithOneSync = 1000;

const char* NameOf(DataDirectory::Quarantine folder) {
  switch (folder) {
    case DataDirectory::Quarantine::kDeleted:
      return kDeleted;
    case DataDirectory::Quarantine::kDamaged:
      return kDamaged;
    case DataDirectory::Quarantine::kStray:
      return kStray;
    case DataDirectory::Quarantine::kNotCreated:
      return kNew;
  }
  return kStray;
}

// Parses "<topic id>-<partition>", which may be followed by ".<copy>".
std::optional<PartitionId> ParseQuarantinedName(const std::string& name) {
  return ParsePartitionId(name.substr(0, name.find('.')));
}

// Removes a directory with everything in it. Succeeds if it does not exist.
absl::Status RemoveTree(FileSystem& fs, const std::string& path) {
  const auto entries = fs.List(path);
  if (absl::IsNotFound(entries.status())) return absl::OkStatus();
  if (!entries.ok()) return entries.status();
  for (const DirectoryEntry& entry : *entries) {
    const std::string inner = JoinPath(path, entry.name);
    const absl::Status removed = entry.is_directory ? RemoveTree(fs, inner) : fs.RemoveFile(inner);
    if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  }
  const absl::Status removed = fs.RemoveDirectory(path);
  return absl::IsNotFound(removed) ? absl::OkStatus() : removed;
}

absl::Status MakeFolder(FileSystem& fs, const std::string& path) {
  const auto exists = fs.Exists(path);
  if (!exists.ok()) return exists.status();
  if (*exists) return absl::OkStatus();
  if (absl::Status made = fs.CreateDirectory(path); !made.ok()) return made;
  return fs.SyncDirectory(ParentPath(path));
}

// Returns nullopt if the file cannot be read. The broker then checks more of its logs.
std::optional<OffsetCheckpoint::Offsets> ReadCheckpoint(FileSystem& fs, const std::string& path,
                                                        const char* name) {
  auto offsets = OffsetCheckpoint(fs, path, name).Read();
  if (offsets.ok()) return *std::move(offsets);
  LOG(ERROR) << JoinPath(path, name)
             << " cannot be read, so more records of every log are checked: "
             << Describe(offsets.status());
  return std::nullopt;
}

bool IsPartOfDataDirectory(const std::string& name) {
  return name == kNew || name == kDeleted || name == kDamaged || name == kStray ||
         name == kJournal || name == kSetAside || name == kSnapshotDirectoryName ||
         IsIgnoredEntry(name);
}

Offset OffsetIn(const OffsetCheckpoint::Offsets& offsets, const PartitionId& id) {
  const auto found = offsets.find({id.topic, id.index});
  return found == offsets.end() ? Offset(0) : found->second;
}

}  // namespace

DataDirectory::DataDirectory(FileSystem& fs, std::string path, const Journal::Options& journal)
    : fs_(fs),
      path_(std::move(path)),
      journal_(std::make_shared<Journal>(fs, journal_path(), journal)),
      list_(fs, path_) {}

std::string DataDirectory::journal_path() const { return JoinPath(path_, kJournal); }
std::string DataDirectory::set_aside_path() const { return JoinPath(path_, kSetAside); }

absl::StatusOr<std::unique_ptr<DataDirectory>> DataDirectory::Open(
    FileSystem& fs, std::string path, const Journal::Options& journal) {
  std::unique_ptr<DataDirectory> directory(new DataDirectory(fs, std::move(path), journal));
  const std::string& root = directory->path_;
  directory->clean_stop_ = ReadCleanStop(fs, root);
  auto recovery_points = ReadCheckpoint(fs, root, kRecoveryPointsFile);
  directory->epoch_of_this_boot_ = ReadEpochOfThisBoot(fs, root);
  directory->no_torn_writes_ = directory->is_same_boot() || !recovery_points;
  directory->recovery_points_ = std::move(recovery_points).value_or(OffsetCheckpoint::Offsets());
  directory->high_watermarks_ =
      ReadCheckpoint(fs, root, kHighWatermarksFile).value_or(OffsetCheckpoint::Offsets());
  for (const char* folder : {kNew, kDeleted, kDamaged, kStray}) {
    absl::Status made = MakeFolder(fs, JoinPath(root, folder));
    if (!made.ok()) return made;
  }
  if (absl::Status emptied = directory->EmptyNew(); !emptied.ok()) return emptied;
  if (absl::Status scanned = directory->Scan(); !scanned.ok()) return scanned;
  return directory;
}

absl::Status DataDirectory::EmptyNew() {
  const auto unfinished = fs_.List(JoinPath(path_, kNew));
  if (!unfinished.ok()) return unfinished.status();
  for (const DirectoryEntry& entry : *unfinished) {
    const std::string path = JoinPath(JoinPath(path_, kNew), entry.name);
    const absl::Status removed = entry.is_directory ? RemoveTree(fs_, path) : fs_.RemoveFile(path);
    if (!removed.ok()) return removed;
  }
  return absl::OkStatus();
}

absl::Status DataDirectory::Scan() {
  const auto entries = fs_.List(path_);
  if (!entries.ok()) return entries.status();
  for (const DirectoryEntry& entry : *entries) {
    if (!entry.is_directory || IsPartOfDataDirectory(entry.name)) continue;
    if (absl::Status added = AddFound(entry.name); !added.ok()) return added;
  }
  FindMissing();
  return absl::OkStatus();
}

void DataDirectory::FindMissing() {
  std::set<std::string> known;
  for (const Found& found : found_) known.insert(found.directory);
  for (const Missing& moved : missing_) known.insert(PathOf(moved.identity));
  for (const PartitionIdentity& listed : list_.partitions()) {
    if (known.contains(PathOf(listed))) continue;
    std::string why = absl::StrCat("its directory ", PathOf(listed), " is missing");
    const std::string stray =
        JoinPath(JoinPath(path_, kStray), PartitionDirectoryName(listed.topic, listed.partition));
    if (const auto exists = fs_.Exists(stray); exists.ok() && *exists) {
      absl::StrAppend(&why, "; an earlier start may have moved it to ", stray);
    }
    missing_.push_back({listed, std::move(why), ""});
  }
}

absl::Status DataDirectory::AddFound(const std::string& name) {
  const std::string directory = JoinPath(path_, name);
  const auto parsed = ParsePartitionDirectoryName(name);
  if (!parsed) {
    LOG(WARNING) << directory
                 << " is ignored, because it is not the directory of a partition. Move "
                 << "it out of the data directory";
    return absl::OkStatus();
  }
  auto identity = ReadPartitionFile(fs_, directory);
  if (ErrorCodeOf(identity.status()) == v1::OUT_OF_RESOURCES) return identity.status();
  if (!identity.ok()) {
    identity = RestoreIdentity(directory, parsed->first, parsed->second, identity.status());
  }
  if (!identity.ok()) return MoveToStray(name, Describe(identity.status()));
  if (PartitionDirectoryName(identity->topic, identity->partition) != name) {
    return MoveToStray(
        name, absl::StrCat("according to its ", kPartitionFile, ", it is the log of partition ",
                           identity->partition.value(), " of topic \"", identity->topic, "\""));
  }
  found_.push_back({directory, *std::move(identity)});
  return absl::OkStatus();
}

absl::StatusOr<PartitionIdentity> DataDirectory::RestoreIdentity(const std::string& directory,
                                                                 const std::string& topic,
                                                                 PartitionIndex partition,
                                                                 const absl::Status& why) {
  const auto topic_id = list_.FindTopic(topic);
  if (!topic_id) return why;
  const PartitionIdentity identity{topic, *topic_id, partition};
  const absl::Status replaced = ReplacePartitionFile(fs_, directory, identity);
  LOG(WARNING) << JoinPath(directory, kPartitionFile) << " could not be read (" << Describe(why)
               << "). "
               << (replaced.ok() ? "It was restored from the other files of the data directory"
                                 : "It could not be written again, either: " + Describe(replaced));
  return identity;
}

absl::Status DataDirectory::MoveToStray(const std::string& name, const std::string& why) {
  const std::string from = JoinPath(path_, name);
  const auto to = MoveInto(kStray, from, name);
  if (!to.ok()) return to.status();
  if (absl::Status synced = SyncQuarantine(Quarantine::kStray); !synced.ok()) return synced;
  LOG(ERROR) << from << " cannot be used as the log of a partition: " << why
             << ". The broker has moved it to " << *to
             << " and starts without it. If the partition "
             << "has other replicas, the broker copies its records from there";
  clean_stop_.reset();
  const auto parsed = ParsePartitionDirectoryName(name);
  const auto topic_id = list_.FindTopic(parsed->first);
  if (topic_id) {
    missing_.push_back({{parsed->first, *topic_id, parsed->second},
                        absl::StrCat("its directory was moved to ", *to, ", because ", why),
                        *to});
  }
  return absl::OkStatus();
}

Offset DataDirectory::RecoveryPointOf(const PartitionId& id) const {
  return OffsetIn(recovery_points_, id);
}

Offset DataDirectory::StoredHighWatermarkOf(const PartitionId& id) const {
  return OffsetIn(high_watermarks_, id);
}

std::string DataDirectory::PathOf(const PartitionIdentity& identity) const {
  return JoinPath(path_, PartitionDirectoryName(identity.topic, identity.partition));
}

std::string DataDirectory::StagingPathOf(const PartitionIdentity& identity) const {
  return JoinPath(JoinPath(path_, kNew),
                  ToString(PartitionId{identity.topic_id, identity.partition}));
}

absl::StatusOr<std::unique_ptr<File>> DataDirectory::CreateStaged(
    const PartitionIdentity& identity) {
  const std::string staged = StagingPathOf(identity);
  const auto left_over = fs_.Exists(staged);
  if (!left_over.ok()) return left_over.status();
  if (*left_over) {
    if (absl::Status removed = RemoveTree(fs_, staged); !removed.ok()) return removed;
  }
  if (absl::Status made = fs_.CreateDirectory(staged); !made.ok()) return made;
  if (absl::Status made = PartitionLog::CreateFiles(fs_, staged); !made.ok()) return made;
  auto file = CreatePartitionFile(fs_, staged, identity);
  if (file.ok()) (*file)->BeginWriteback();
  return file;
}

absl::StatusOr<std::string> DataDirectory::MoveIntoPlace(const PartitionIdentity& identity) {
  const std::string staged = StagingPathOf(identity);
  std::string directory = PathOf(identity);
  const auto occupied = fs_.Exists(directory);
  if (!occupied.ok()) return occupied.status();
  if (!*occupied) {
    if (absl::Status renamed = fs_.Rename(staged, directory); !renamed.ok()) return renamed;
    return directory;
  }
  // An earlier call may have created this directory and failed to undo that.
  const auto there = ReadPartitionFile(fs_, directory);
  if (there.ok() && *there == identity) {
    if (absl::Status removed = RemoveTree(fs_, staged); !removed.ok()) return removed;
    return directory;
  }
  if (ErrorCodeOf(there.status()) == v1::OUT_OF_RESOURCES) return there.status();
  return MakeError(v1::STORAGE_ERROR,
                   absl::StrCat("cannot create ", directory,
                                ": it exists already and does not belong to a known partition. "
                                "Move it out of the data directory"));
}

size_t DataDirectory::MaxCreatedTogether() const {
  return SupportsSyncAll() ? kMaxWithOneSync : kMaxWithOwnSyncs;
}

absl::Status DataDirectory::StageWithOwnSyncs(std::span<const PartitionIdentity> identities) {
  std::vector<std::unique_ptr<File>> files;
  for (const PartitionIdentity& identity : identities) {
    auto file = CreateStaged(identity);
    if (!file.ok()) return file.status();
    files.push_back(*std::move(file));
  }
  for (const std::unique_ptr<File>& file : files) {
    if (absl::Status synced = file->Sync(); !synced.ok()) return synced;
  }
  files.clear();
  for (const PartitionIdentity& identity : identities) {
    if (absl::Status synced = fs_.SyncDirectory(StagingPathOf(identity)); !synced.ok())
      return synced;
  }
  return absl::OkStatus();
}

absl::Status DataDirectory::StageWithOneSync(std::span<const PartitionIdentity> identities) {
  while (!identities.empty()) {
    const auto group = identities.first(std::min(identities.size(), kMaxWithOwnSyncs));
    identities = identities.subspan(group.size());
    std::vector<std::unique_ptr<File>> files;
    for (const PartitionIdentity& identity : group) {
      auto file = CreateStaged(identity);
      if (!file.ok()) return file.status();
      files.push_back(*std::move(file));
    }
    // The disk has begun to write all of them, so only the first calls wait.
    for (const std::unique_ptr<File>& file : files) {
      if (absl::Status written = file->WriteBack(); !written.ok()) return written;
    }
  }
  return SyncAll();
}

absl::StatusOr<std::vector<std::string>> DataDirectory::Create(
    std::span<const PartitionIdentity> identities) {
  if (absl::Status added = list_.AddTopics(identities); !added.ok()) return added;
  absl::Status staged = identities.size() <= kMaxWithOwnSyncs ? StageWithOwnSyncs(identities)
                                                              : StageWithOneSync(identities);
  if (!staged.ok()) return staged;
  std::vector<std::string> directories;
  absl::Status status;
  for (const PartitionIdentity& identity : identities) {
    auto directory = MoveIntoPlace(identity);
    status = directory.status();
    if (!status.ok()) break;
    directories.push_back(*std::move(directory));
  }
  if (status.ok()) status = fs_.SyncDirectory(path_);
  if (status.ok()) return directories;
  for (size_t i = 0; i < directories.size(); ++i) {
    if (absl::Status undone = UndoCreate(identities[i]); !undone.ok()) return undone;
  }
  return status;
}

absl::Status DataDirectory::UndoCreate(const PartitionIdentity& identity) const {
  return fs_.Rename(PathOf(identity), StagingPathOf(identity));
}

absl::StatusOr<std::string> DataDirectory::MoveInto(const char* folder,
                                                    const std::string& directory,
                                                    const std::string& name) const {
  const std::string parent = JoinPath(path_, folder);
  std::string to = JoinPath(parent, name);
  for (int copy = 2;; ++copy) {
    const auto occupied = fs_.Exists(to);
    if (!occupied.ok()) return occupied.status();
    if (!*occupied) break;
    to = JoinPath(parent, absl::StrCat(name, ".", copy));
  }
  if (absl::Status renamed = fs_.Rename(directory, to); !renamed.ok()) return renamed;
  return to;
}

absl::StatusOr<std::string> DataDirectory::MoveToQuarantine(const std::string& directory,
                                                            const PartitionId& id,
                                                            Quarantine folder) {
  auto to = MoveInto(NameOf(folder), directory, ToString(id));
  if (to.ok() && folder != Quarantine::kDeleted) {
    if (absl::Status synced = SyncQuarantine(folder); !synced.ok()) return synced;
  }
  return to;
}

absl::Status DataDirectory::SyncQuarantine(Quarantine folder) const {
  if (absl::Status synced = fs_.SyncDirectory(JoinPath(path_, NameOf(folder))); !synced.ok()) {
    return synced;
  }
  return fs_.SyncDirectory(path_);
}

std::string DataDirectory::PathForLostSegments(const PartitionId& id) const {
  for (int copy = 1;; ++copy) {
    // ListQuarantine() ignores this name, so these files are never deleted.
    std::string path =
        JoinPath(JoinPath(path_, kDamaged), absl::StrCat("given-up.", ToString(id), ".", copy));
    const auto occupied = fs_.Exists(path);
    // If the disk has failed, the caller gets the error when it uses the path.
    if (!occupied.ok() || !*occupied) return path;
  }
}

absl::StatusOr<std::vector<DataDirectory::QuarantinedLog>> DataDirectory::ListQuarantine(
    Quarantine folder) const {
  const auto entries = fs_.List(JoinPath(path_, NameOf(folder)));
  if (!entries.ok()) return entries.status();
  std::vector<QuarantinedLog> logs;
  for (const DirectoryEntry& entry : *entries) {
    if (const auto id = ParseQuarantinedName(entry.name)) logs.push_back({entry.name, *id});
  }
  return logs;
}

absl::Status DataDirectory::RemoveFromQuarantine(Quarantine folder, const std::string& name) const {
  return RemoveTree(fs_, JoinPath(JoinPath(path_, NameOf(folder)), name));
}

absl::Status DataDirectory::WriteRecoveryPoints(const OffsetCheckpoint::Offsets& offsets) const {
  return OffsetCheckpoint(fs_, path_, kRecoveryPointsFile).Write(offsets);
}

absl::Status DataDirectory::WriteHighWatermarks(const OffsetCheckpoint::Offsets& offsets) const {
  return OffsetCheckpoint(fs_, path_, kHighWatermarksFile).Write(offsets);
}

absl::Status DataDirectory::WriteBoot(BrokerEpoch epoch) const {
  return conclave::WriteBoot(fs_, path_, epoch);
}
void DataDirectory::ForgetBoot() const { conclave::ForgetBoot(fs_, path_); }

absl::Status DataDirectory::RemoveCleanStop() const {
  return conclave::RemoveCleanStop(fs_, path_);
}

absl::Status DataDirectory::WriteCleanStop(BrokerEpoch epoch) const {
  return conclave::WriteCleanStop(fs_, path_, epoch);
}

}  // namespace conclave::broker
