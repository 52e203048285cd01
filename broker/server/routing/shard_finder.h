#ifndef CONCLAVE_BROKER_SERVER_ROUTING_SHARD_FINDER_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_SHARD_FINDER_H_

#include <string>

#include "broker/server/routing/shard_dispatcher.h"
#include "broker/server/services/partition_lookup.h"
#include "common/data/metadata/image.h"

namespace conclave::broker {

// Finds the shard of a partition or a coordinator. If no working shard of this broker has it, the
// finder returns another shard, which answers with the right error. It checks no permissions.
//
// Not thread-safe. `shards` must outlive this object.
class ShardFinder {
 public:
  ShardFinder(BrokerId self, const ShardDispatcher& shards) : self_(self), shards_(shards) {}

  void SetImage(const MetadataImage& image) { image_ = image; }

  // Returns the shard of the partition that `item` names. `item` is a part of a request, such as a
  // v1::FetchPartition.
  template <class Item>
  int ShardOf(const Item& item) const {
    const auto id = ResolvePartition(
        image_, {item.topic(), item.topic_id(), item.partition(), /*may_be_deleted=*/true});
    return id.ok() ? ShardOf(*id) : AnyShard();
  }
  int ShardOf(const std::string& group) const;
  int ShardOfTransaction(const std::string& transactional_id) const;
  int ShardOfTransaction(ProducerId producer) const;
  int ShardOf(const PartitionId& id) const;
  int AnyShard() const;

 private:
  int ShardOfKey(const char* topic_name, const std::string& key) const;

  const BrokerId self_;
  const ShardDispatcher& shards_;
  MetadataImage image_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_SHARD_FINDER_H_
