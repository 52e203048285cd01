#ifndef CONCLAVE_BROKER_PARTITION_SHARED_DIRECTORY_H_
#define CONCLAVE_BROKER_PARTITION_SHARED_DIRECTORY_H_

#include <memory>
#include <set>
#include <utility>

#include "broker/partition/disk/data_directory.h"
#include "broker/partition/disk/shard_barrier.h"
#include "broker/partition/lifecycle/directory_startup.h"

namespace conclave::broker {

// The state that all shards of one data directory share. Thread-safe.
struct SharedDirectory {
  SharedDirectory(std::shared_ptr<DataDirectory> opened, int shards)
      : data(std::move(opened)), start(data), barrier(shards) {}

  const std::shared_ptr<DataDirectory> data;
  DirectoryStartup start;
  // Lets the shards wait until all of them have opened their logs, or have moved away the logs of
  // purged topics.
  ShardBarrier barrier;
  // True if the broker may have run without this directory. Set before the shards are created.
  bool was_away = false;
  // The partitions that had a log both here and in a second data directory when the broker started.
  // Each entry has the id of the second directory. Set before the shards are created.
  std::set<std::pair<PartitionId, DirectoryId>> second_logs;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_SHARED_DIRECTORY_H_
