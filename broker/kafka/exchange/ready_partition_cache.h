#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_READY_PARTITION_CACHE_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_READY_PARTITION_CACHE_H_

#include <cstdint>
#include <string>

#include "broker/kafka/exchange/produced_partition_set.h"
#include "common/base/types/ids.h"

namespace conclave::kafka {

// Remembers which partitions this broker leads with an open log, so that not every new connection
// has to ask the shards. An entry is valid only until the metadata changes, because a new topic may
// then have the same name.
//
// `topic` is a name or an id, and `metadata` is the index of the last metadata change. The memory
// is limited, so the cache may lack a partition. Not thread-safe.
class ReadyPartitionCache {
 public:
  // Pass the index that the metadata had before the shard was asked.
  void Add(const std::string& topic, int32_t partition, LogIndex metadata) {
    if (metadata < metadata_) return;
    if (metadata > metadata_) partitions_ = {};
    metadata_ = metadata;
    partitions_.Add(topic, partition);
  }

  bool Contains(const std::string& topic, int32_t partition, LogIndex metadata) const {
    return metadata == metadata_ && partitions_.Contains(topic, partition);
  }

 private:
  LogIndex metadata_;
  ProducedPartitionSet partitions_;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_READY_PARTITION_CACHE_H_
