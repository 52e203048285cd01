#ifndef CONCLAVE_BROKER_SERVER_SHARDS_DIRECTORY_SETUP_H_
#define CONCLAVE_BROKER_SERVER_SHARDS_DIRECTORY_SETUP_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/partition/disk/file_work_queue.h"
#include "broker/partition/disk/sync_runner.h"
#include "common/base/executor/executor.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave::broker {

// The threads of one shard. Only `partitions` belongs to this shard alone; the shards of a
// directory may share the other threads.
struct ShardExecutors {
  // The only thread that may access the partitions of the shard.
  Executor* partitions = nullptr;
  // Runs blocking work that takes long, such as checkpoints and compaction.
  Executor* background = nullptr;
  // The threads that read records from files; at least one.
  std::vector<Executor*> readers;
  // The threads that create, truncate and delete the files of partitions.
  FileWorkQueue::IoThreads file_threads;
  // Converts batches to the compression.type of their topics.
  Executor* compressor = nullptr;
};

// One data directory of a broker, with its file system and its threads. Directories share no
// threads, so that a disk that hangs stops only its own shards. All pointers must outlive the
// broker.
struct DirectorySetup {
  std::string path;
  // The id of the directory, which the caller has checked and locked. If the directory is offline,
  // this field holds the error, and the other fields are not used.
  absl::StatusOr<DirectoryId> id;
  FileSystem* fs = nullptr;
  SyncRunner* syncs = nullptr;
  // There must be at least one shard.
  std::vector<ShardExecutors> shards = {};
  // The size and the id of the file system. The broker only reports them to clients and to the
  // balancer.
  uint64_t total_bytes = 0;
  uint64_t file_system = 0;
  // The directory to which `path` is relative. Empty: the working directory of the process.
  std::string working_directory = {};
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARDS_DIRECTORY_SETUP_H_
