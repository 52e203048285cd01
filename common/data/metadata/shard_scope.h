#ifndef CONCLAVE_COMMON_DATA_METADATA_SHARD_SCOPE_H_
#define CONCLAVE_COMMON_DATA_METADATA_SHARD_SCOPE_H_

#include <optional>

#include "common/base/types/ids.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/partition.h"

namespace conclave {

// Says which partitions belong to one shard of a broker. The shard of a partition is computed and
// never stored, so the number of shards can change with every start
// (docs/decisions/0052-shards-and-directories.md).
struct ShardScope {
  BrokerId broker;
  DirectoryId directory;
  // The index of this shard within its data directory, from 0 to `count` - 1.
  int index = 0;
  int count = 1;

  // Returns true if this shard is responsible for the partition's files in the directory, whether
  // or not the metadata assigns the partition to the directory.
  bool Owns(const PartitionId& id) const;
  // Returns true if the metadata assigns a replica to this shard. `partition` may be nullptr.
  bool IsAssigned(const PartitionId& id, const Partition* partition) const {
    return partition != nullptr && partition->DirectoryOn(broker) == directory && Owns(id);
  }
  // Returns true if the metadata assigns a replica to this shard, or if a replica is moving to this
  // shard from another directory.
  bool Holds(const PartitionId& id, const Partition* partition) const {
    return partition != nullptr && partition->DirectoryOn(MemberIn(*partition)) == directory &&
           Owns(id);
  }
  // Returns the replica id of the partition's log in this directory: the broker id, or FutureIdOf()
  // if the replica is moving to this directory.
  BrokerId MemberIn(const Partition& partition) const {
    const PartitionReplica* future = partition.future();
    return future != nullptr && *future == PartitionReplica{broker, directory} ? FutureIdOf(broker)
                                                                               : broker;
  }
};

// Returns which of the `count` shards of a directory serves a partition. The partitions of a topic
// are spread evenly, also if a broker has only every second or third of them. Brokers compute this
// for each other, so the result must never change.
int ShardInDirectory(const PartitionId& id, int count);

// Returns the number of the shard that serves the replica of a partition on `broker`. Returns
// nullopt if there is no such replica, or if no shard serves its directory.
std::optional<int> ShardOfReplica(const Broker& broker, const PartitionId& id,
                                  const Partition& partition);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_SHARD_SCOPE_H_
