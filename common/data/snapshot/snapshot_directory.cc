#include "common/data/snapshot/snapshot_directory.h"

#include <glog/logging.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave {
namespace {

constexpr char kSuffix[] = ".snapshot";
constexpr size_t kKept = 2;

// The order of the names is the order of the indexes.
std::string NameOf(LogIndex index, Term term) {
  return absl::StrCat(absl::Dec(index.value(), absl::kZeroPad20), "-",
                      absl::Dec(term.value(), absl::kZeroPad10), kSuffix);
}

// Returns false for files that somebody else has put into the directory, such as "copy.snapshot".
bool IsNumbered(const std::string& name) {
  return name.find('-') == 20 && name.find_first_not_of("0123456789-") == name.find(kSuffix);
}

}  // namespace

absl::StatusOr<std::vector<std::string>> SnapshotDirectory::List(std::string_view suffix) const {
  std::vector<std::string> names;
  const auto entries = fs_.List(path_);
  if (absl::IsNotFound(entries.status())) return names;
  if (!entries.ok()) return entries.status();
  for (const DirectoryEntry& entry : *entries) {
    if (!entry.is_directory && entry.name.ends_with(suffix) && IsNumbered(entry.name))
      names.push_back(entry.name);
  }
  return names;
}

absl::StatusOr<SnapshotDirectory::Contents> SnapshotDirectory::Read() const {
  ASSIGN_OR_RETURN(const auto names, List(kSuffix));
  Contents contents;
  for (const std::string& name : names) {
    const std::string path = JoinPath(path_, name);
    auto snapshot = ReadSnapshotFile(fs_, path);
    // A running node may remove a file at any time.
    if (absl::IsNotFound(snapshot.status())) continue;
    const v1::ErrorCode code = ErrorCodeOf(snapshot.status());
    if (code == v1::UNSUPPORTED_VERSION || code == v1::OUT_OF_RESOURCES) return snapshot.status();
    if (!snapshot.ok()) {
      contents.damaged.push_back({path, snapshot.status()});
    } else if (name != NameOf(snapshot->index, snapshot->term)) {
      contents.damaged.push_back(
          {path,
           MakeError(v1::CORRUPT_MESSAGE, path, " contains another snapshot than its name says")});
    } else {
      contents.newest = *std::move(snapshot);
    }
  }
  return contents;
}

absl::StatusOr<std::optional<SnapshotFile>> SnapshotDirectory::Open() {
  const MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(auto contents, Read());
  for (const auto& [path, why] : contents.damaged) {
    LOG(ERROR) << why.message()
               << ". This node adds .damaged to the name of the file. It uses its other snapshot "
                  "or gets the metadata from a controller. Check the disk";
    RETURN_IF_ERROR(fs_.Rename(path, path + ".damaged"));
  }
  // The previous process may have ended before it synced the name of this file.
  if (contents.newest) {
    RETURN_IF_ERROR(fs_.SyncDirectory(path_));
  }
  return std::move(contents.newest);
}

absl::Status SnapshotDirectory::Save(const SnapshotFile& snapshot) {
  const std::string bytes = EncodeSnapshotFile(snapshot);
  const MutexLock lock(mutex_);
  if (!is_created_) {
    RETURN_IF_ERROR(fs_.CreateDirectory(path_));
    RETURN_IF_ERROR(fs_.SyncDirectory(ParentPath(path_)));
  }
  const std::string file = JoinPath(path_, NameOf(snapshot.index, snapshot.term));
  absl::Status status = WriteFileAtomically(fs_, file, bytes);
  is_created_ = status.ok();
  if (status.ok()) status = RemoveOldest(kSuffix, kKept);
  // A write that has failed or was interrupted leaves a temporary file.
  status.Update(RemoveOldest(kTemporarySuffix, 0));
  return status;
}

absl::Status SnapshotDirectory::RemoveOldest(std::string_view suffix, size_t kept) {
  ASSIGN_OR_RETURN(const auto names, List(suffix));
  absl::Status status;
  for (size_t i = 0; i + kept < names.size(); ++i) {
    status.Update(fs_.RemoveFile(JoinPath(path_, names[i])));
  }
  return status;
}

absl::Status SnapshotDirectory::MoveInto(const std::string& subdirectory) {
  const MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(const auto names, List(kSuffix));
  const std::string target = JoinPath(path_, subdirectory);
  absl::Status status = CreateDirectories(fs_, target);
  for (const std::string& name : names) {
    if (status.ok()) status = fs_.Rename(JoinPath(path_, name), JoinPath(target, name));
  }
  if (status.ok()) status = fs_.SyncDirectory(target);
  return status.ok() ? fs_.SyncDirectory(path_) : status;
}

}  // namespace conclave
