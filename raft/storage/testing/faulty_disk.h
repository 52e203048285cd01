#ifndef CONCLAVE_RAFT_STORAGE_TESTING_FAULTY_DISK_H_
#define CONCLAVE_RAFT_STORAGE_TESTING_FAULTY_DISK_H_

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "common/base/random/random.h"

namespace rocksdb {
class Env;
}

namespace conclave::raft::testing {

// The files of a disk: their contents by path.
using DiskImage = std::map<std::string, std::string>;

// A directory that exists on every FaultyDisk.
inline constexpr char kDataDirectory[] = "/data";

// A disk in memory with its own RocksDB environment. It tracks what would survive a loss of power:
// the bytes of each file up to its last sync, and the changes of file names up to the last sync of
// their directory. Thread-safe, because RocksDB flushes in the background.
class FaultyDisk {
 public:
  // Creates a disk that contains `image`, all of it durable.
  explicit FaultyDisk(const DiskImage& image = {});
  ~FaultyDisk();

  // The environment for RocksDB. Owned by the FaultyDisk.
  rocksdb::Env* env();

  // Sets a function that is called after every write, sync and change of a file name, on the thread
  // that did it. `step` describes the operation.
  void OnStep(std::function<void(const std::string& step)> observer);

  // Returns everything that was written: what a new process finds after the old one was killed.
  DiskImage Contents() const;

  enum class Loss {
    // Only synced data survives.
    kEverythingUnsynced,
    // A random part of the unsynced bytes of each file survives, and the first few changes of file
    // names since the last sync of their directory.
    kTorn,
  };
  DiskImage AfterPowerLoss(Loss loss, Random& random) const;

  // Makes the `nth` sync of a file from now on fail, counted from 1. Later syncs of that file
  // return OK but make nothing durable, like a kernel that drops pages it could not write. With
  // `retriable`, RocksDB would normally resume after the error by itself.
  void FailSync(int nth, bool retriable);

 private:
  class State;
  class TrackedFile;
  class TrackedDirectory;
  class TrackingFileSystem;

  const std::shared_ptr<State> state_;
  const std::unique_ptr<rocksdb::Env> memory_;
  std::unique_ptr<rocksdb::Env> env_;
};

}  // namespace conclave::raft::testing

#endif  // CONCLAVE_RAFT_STORAGE_TESTING_FAULTY_DISK_H_
