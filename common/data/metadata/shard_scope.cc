#include "common/data/metadata/shard_scope.h"

#include <cstdint>

namespace conclave {

bool ShardScope::Owns(const PartitionId& id) const { return ShardInDirectory(id, count) == index; }

// This is Fibonacci hashing: each partition advances by the golden ratio. With a simple remainder,
// all leaders of a broker would share one shard if there are as many shards as brokers.
int ShardInDirectory(const PartitionId& id, int count) {
  if (count == 1) return 0;
  constexpr uint32_t kGoldenRatio = 0x9e3779b9;
  uint32_t position = 0;
  for (const char byte : id.topic.ToBytes())
    position = (position + static_cast<uint8_t>(byte)) * kGoldenRatio;
  position += static_cast<uint32_t>(id.index.value()) * kGoldenRatio;
  return static_cast<int>((uint64_t{position} * static_cast<uint64_t>(count)) >> 32);
}

std::optional<int> ShardOfReplica(const Broker& broker, const PartitionId& id,
                                  const Partition& partition) {
  const DirectoryId assigned = partition.DirectoryOn(broker.id);
  int first = 0;
  for (const BrokerDirectory& directory : broker.directories) {
    if (directory.id == assigned && directory.shards > 0)
      return first + ShardInDirectory(id, directory.shards);
    first += directory.shards;
  }
  return std::nullopt;
}

}  // namespace conclave
