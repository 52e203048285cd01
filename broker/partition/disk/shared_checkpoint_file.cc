#include "broker/partition/disk/shared_checkpoint_file.h"

#include <map>
#include <utility>

#include "common/data/metadata/shard_scope.h"

namespace conclave::broker {

SharedCheckpointFile::SharedCheckpointFile(FileSystem& fs, const std::string& directory,
                                           const char* name, const Offsets& stored, int shards)
    : file_(fs, directory, name), parts_(static_cast<size_t>(shards)) {
  for (const auto& [key, offset] : stored) {
    const int shard = ShardInDirectory({key.topic_id, key.partition}, shards);
    parts_[static_cast<size_t>(shard)].stored[key] = offset;
  }
}

absl::Status SharedCheckpointFile::Write(int shard, Offsets offsets) {
  const auto own = static_cast<size_t>(shard);
  {
    const MutexLock lock(mutex_);
    parts_[own].waiting = std::move(offsets);
  }
  const MutexLock write_lock(write_mutex_);
  MutexLock lock(mutex_);
  if (!parts_[own].waiting) return parts_[own].result;
  std::map<size_t, Offsets> taken;
  Offsets all;
  for (size_t i = 0; i < parts_.size(); ++i) {
    Part& part = parts_[i];
    const Offsets& newest =
        part.waiting ? taken[i] = *std::exchange(part.waiting, std::nullopt) : part.stored;
    all.insert(newest.begin(), newest.end());
  }
  lock.Unlock();
  const absl::Status written = file_.Write(all);
  lock.Lock();
  for (auto& [i, newest] : taken) {
    parts_[i].result = written;
    if (written.ok()) parts_[i].stored = std::move(newest);
  }
  return written;
}

}  // namespace conclave::broker
