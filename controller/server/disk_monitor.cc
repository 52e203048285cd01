#include "controller/server/disk_monitor.h"

#include <glog/logging.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/data/identity/identity.h"

namespace conclave::controller {
namespace {

// An open RocksDB always has a write-ahead log, whose name ends with ".log".
bool LacksWriteAheadLog(FileSystem& fs, const std::string& database) {
  const auto files = fs.List(database);
  return files.ok() && std::ranges::none_of(*files, [](const DirectoryEntry& file) {
           return file.name.ends_with(".log");
         });
}

}  // namespace

void DiskMonitor::Refresh(Duration running_write) {
  executor_.CheckCurrent();
  const bool hung = Hangs();
  running_write_ = running_write;
  LOG_IF(ERROR, Hangs() && !hung)
      << Problem(absl::OkStatus())
      << ". Check the disk, because this controller cannot store any change until the write ends";
  if (std::exchange(is_reading_, true)) return;
  background_.Post([this] {
    const bool has_identity = fs_.Exists(JoinPath(directory_, kIdentityFileName)).value_or(true);
    const bool lacks_log = LacksWriteAheadLog(fs_, JoinPath(directory_, "raft"));
    executor_.Post([this, has_identity, lacks_log, free = fs_.FreeBytes(directory_),
                    inodes = fs_.CountInodes(directory_)] {
      lacks_log_ = lacks_log;
      has_identity_ = has_identity;
      had_identity_ = had_identity_ || has_identity;
      OnRead(free, inodes);
    });
  });
}

absl::Status DiskMonitor::CheckNotEmptied() const {
  if (has_identity_ || !had_identity_) return absl::OkStatus();
  return MakeError(v1::STORAGE_ERROR, "the file ", JoinPath(directory_, kIdentityFileName),
                   " is gone, so somebody has emptied or unmounted the data directory. Mount it "
                   "again, or treat the controller's disk as lost");
}

void DiskMonitor::OnRead(const absl::StatusOr<uint64_t>& free,
                         const absl::StatusOr<FileSystem::Inodes>& inodes) {
  const bool was_full = IsFull();
  is_reading_ = false;
  read_error_ = free.ok() ? inodes.status() : free.status();
  if (inodes.ok()) inodes_ = *inodes;
  free_bytes_ = free.ok() ? std::optional(*free) : std::nullopt;
  LOG_IF(ERROR, IsFull() && !was_full)
      << Problem(absl::OkStatus())
      << ". Free some space, because the controller ends when it cannot write its log";
}

std::string DiskMonitor::Problem(const absl::Status& last_snapshot) const {
  if (Hangs()) {
    return absl::StrCat("the disk of ", directory_, " hangs: a write has been running for ",
                        running_write_.milliseconds() / 1000, " s");
  }
  if (lacks_log_) {
    return absl::StrCat(
        "somebody has removed the file raft/*.log in ", directory_,
        ", which is the Raft log. Do not stop all controllers at once. Restart them "
        "one by one, so that each copies the log from the others");
  }
  if (LacksInodes()) {
    return absl::StrCat("the disk of ", directory_, " has ", inodes_.free,
                        " inodes free, but a controller needs ", kMinFreeInodes, " for new files");
  }
  if (IsFull()) {
    return absl::StrCat("the disk of ", directory_, " has ", *free_bytes_,
                        " bytes free, but a controller needs ", kMinFreeBytes);
  }
  if (!last_snapshot.ok())
    return "it cannot write a snapshot: " + std::string(last_snapshot.message());
  return std::string(read_error_.message());
}

}  // namespace conclave::controller
