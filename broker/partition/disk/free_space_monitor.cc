#include "broker/partition/disk/free_space_monitor.h"

#include <glog/logging.h>

#include "common/base/error/error.h"

namespace conclave::broker {

void FreeSpaceMonitor::AboutToWrite(uint64_t bytes) {
  written_since_refresh_ += bytes;
  if (min_bytes_ > 0 && written_since_refresh_ >= min_bytes_ / 8 / shards_) Refresh();
}

absl::Status FreeSpaceMonitor::CheckForSetAside(uint64_t bytes) const {
  const bool fits = free_bytes_ >= bytes && free_bytes_ - bytes >= min_bytes_;
  if (fits || !failure_.ok() || (bytes <= min_bytes_ / 8 && HasRoomToEndTransaction()))
    return absl::OkStatus();
  return MakeError(v1::OUT_OF_RESOURCES, "the broker must set about ", bytes,
                   " bytes of records aside, but the disk of ", directory_, " has only ",
                   free_bytes_, " bytes free, of which ", min_bytes_,
                   " must stay free (log.dir.free.bytes.min). Free some disk space; see 'Records "
                   "were set aside' in docs/emergencies.md");
}

uint64_t FreeSpaceMonitor::MinInodes() const {
  return min_bytes_ == 0 ? 0 : std::min<uint64_t>(inodes_.total / 32, 10'000);
}

absl::Status FreeSpaceMonitor::CheckInodes(uint64_t needed, const char* rule) const {
  if (inodes_.free >= needed) return absl::OkStatus();
  return MakeError(v1::OUT_OF_RESOURCES, "the disk of ", directory_, " has only ", inodes_.free,
                   " of its ", inodes_.total, " inodes free, and each file needs one. ", rule,
                   " only while at least ", needed,
                   " inodes are free. Find the folders with the most files with 'du --inodes'. "
                   "Then purge or move those topics, or shorten their retention");
}

void FreeSpaceMonitor::Refresh() {
  written_since_refresh_ = 0;
  const auto free = fs_.FreeBytes(directory_);
  const auto inodes = fs_.CountInodes(directory_);
  failure_ = free.ok() ? inodes.status() : free.status();
  if (!failure_.ok()) return;
  free_bytes_ = *free;
  inodes_ = *inodes;
  const uint64_t min_for_new = reserved_bytes();
  status_for_new_replica_ =
      *free >= min_for_new
          ? CheckInodes(kNewReplicaFactor * MinInodes(), "A new replica is copied")
          : MakeError(v1::OUT_OF_RESOURCES, "the disk of ", directory_, " has ", *free,
                      " bytes free. A new replica is copied only while at least ", min_for_new,
                      " bytes are free (", kNewReplicaFactor,
                      " times log.dir.free.bytes.min). Free some disk space, or move "
                      "the partition elsewhere with 'conclave topic reassign'");
  const bool was_ok = status_.ok();
  status_ =
      *free >= min_bytes_
          ? CheckInodes(MinInodes(), "Records are accepted")
          : MakeError(
                v1::OUT_OF_RESOURCES, "the disk of ", directory_, " has ", *free,
                " bytes free. Records are accepted only while at least ", min_bytes_,
                " bytes are free (log.dir.free.bytes.min). Free some disk space, or wait until "
                "retention or compaction removes old records");
  if (was_ok && !status_.ok()) LOG(ERROR) << Describe(status_);
  if (!was_ok && status_.ok()) {
    LOG(WARNING) << "the disk of " << directory_ << " has " << *free
                 << " bytes free: the broker accepts records again";
  }
}

}  // namespace conclave::broker
