#ifndef CONCLAVE_BROKER_PARTITION_SHARED_DIRECTORY_H_
#define CONCLAVE_BROKER_PARTITION_SHARED_DIRECTORY_H_

#include <memory>
#include <set>
#include <utility>

#include "broker/partition/disk/data_directory.h"
#include "broker/partition/disk/shard_barrier.h"
#include "broker/partition/lifecycle/directory_start.h"

namespace conclave::broker {

// The state that all shards of one data directory share. Thread-safe.
struct SharedDirectory {
  SharedDirectory(std::shared_ptr<DataDirectory> opened, int shards)
      : data(std::move(opened)), start(data), barrier(shards) {}

  const std::shared_ptr<DataDirectory> data;
  DirectoryStart start;
  // See ReplicaSet::ReportProgress() for the steps.
  ShardBarrier barrier;
  // True if the broker may have run without this directory. Set before the shards are created.
  bool was_away = false;
  // The partitions of this directory that had a log in another directory of the broker at its
  // start, with that directory. Set before the shards are created.
  std::set<std::pair<PartitionId, DirectoryId>> second_logs;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_SHARED_DIRECTORY_H_
