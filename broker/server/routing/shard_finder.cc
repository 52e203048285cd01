#include "broker/server/routing/shard_finder.h"

#include "broker/coordinator/key_partition.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/metadata/shard_scope.h"
#include "common/data/metadata/topic_name.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::broker {

int ShardFinder::ShardOf(const PartitionId& id) const {
  const Broker* broker = image_.FindBroker(self_);
  const Partition* partition = image_.FindPartition(id);
  if (broker == nullptr || partition == nullptr) return AnyShard();
  const std::optional<int> shard = ShardOfReplica(*broker, id, *partition);
  // The metadata may still describe the shards of this broker's previous process.
  return shard && *shard < shards_.count() && !shards_.IsStuck(*shard) ? *shard : AnyShard();
}

int ShardFinder::ShardOf(const std::string& group) const {
  return ShardOfKey(kConsumerOffsetsTopic, group);
}

int ShardFinder::ShardOfTransaction(const std::string& transactional_id) const {
  return ShardOfKey(kTransactionStateTopic, transactional_id);
}

int ShardFinder::ShardOfTransaction(ProducerId producer) const {
  const Topic* topic = image_.FindTopic(kTransactionStateTopic);
  if (topic == nullptr || !IsTransactionalProducer(producer)) return AnyShard();
  return ShardOf(PartitionId{topic->id, PartitionIndex(CoordinatorPartitionOf(producer))});
}

int ShardFinder::ShardOfKey(const char* topic_name, const std::string& key) const {
  const Topic* topic = image_.FindTopic(topic_name);
  if (topic == nullptr) return AnyShard();
  const auto partitions = static_cast<int32_t>(topic->partitions.size());
  return ShardOf(
      PartitionId{topic->id, PartitionIndex(coordinator::PartitionOfKey(key, partitions))});
}

int ShardFinder::AnyShard() const {
  for (int shard = 0; shard < shards_.count(); ++shard) {
    if (!shards_.IsStuck(shard)) return shard;
  }
  return 0;
}

}  // namespace conclave::broker
