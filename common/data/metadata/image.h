#ifndef CONCLAVE_COMMON_DATA_METADATA_IMAGE_H_
#define CONCLAVE_COMMON_DATA_METADATA_IMAGE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/bucket_state.h"
#include "common/data/metadata/contents.h"
#include "common/data/metadata/copy_on_write.h"
#include "common/data/metadata/delta.h"
#include "common/data/metadata/history_mark.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/position.h"
#include "common/data/metadata/purged_topics.h"
#include "common/data/metadata/topic.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave {

// The cluster's metadata at one position of the metadata log. Controllers and brokers change it
// only by applying batches of that log.
//
// After every batch, the following is true. If a partition has a leader, it is a registered,
// unfenced broker in the partition's ISR. All replicas are on registered brokers. The partitions of
// a topic are numbered without gaps. No two topics have colliding names, and no topic has an id in
// purged_topics(). See also Partition and Broker. The class is a value type. Copies share their
// topics and partitions until one of them changes, and different threads may use different copies.
class MetadataImage {
 public:
  // Applies `batch`, whose position in the log is `position`. Positions must increase. Returns
  // CORRUPT_MESSAGE if the batch is malformed or contradicts the image, and UNSUPPORTED_VERSION if
  // it contains something that only newer versions know. After an error, the image is unchanged.
  //
  // If `delta` is given, the changes are added to it. The time needed depends only on the size of
  // the change.
  absl::Status Apply(MetadataPosition position, const v1::MetadataBatch& batch,
                     MetadataDelta* delta = nullptr);

  // Converts the image to Protobuf, without its position in the metadata log. Equal images give
  // equal messages.
  v1::MetadataImageProto ToProto() const { return contents_.ToProto(); }
  // Builds an image from its Protobuf form, and validates it with the rules of Apply().
  static absl::StatusOr<MetadataImage> FromProto(const v1::MetadataImageProto& proto,
                                                 MetadataPosition position);

  // Reads a serialized v1::MetadataSnapshot, and validates the image in it.
  static absl::StatusOr<MetadataImage> FromSnapshot(const std::string& data);

  // The metadata without the lookup tables that are derived from it. A copy is cheap, and another
  // thread may read the copy.
  const MetadataContents& contents() const { return contents_; }
  // Identifies this state of the metadata.
  const HistoryMark& history() const { return contents_.history; }
  // The metadata from which each recovery of the quorum started, the oldest first.
  const std::vector<HistoryMark>& recovered_from() const { return contents_.recovered_from; }
  // The position of the last applied batch. Index 0: no batch has been applied.
  MetadataPosition position() const { return history().position; }
  // The id of the cluster; none before the first batch of the log has been applied.
  ClusterId cluster_id() const { return contents_.cluster_id; }
  // All producer ids below this one have been given to brokers.
  ProducerId next_producer_id() const { return contents_.next_producer_id; }

  const std::map<BrokerId, Broker>& brokers() const { return contents_.brokers; }
  // All topics whose partitions the cluster keeps, including the deleted ones; see Topic::deletion.
  const TopicMap& topics_including_deleted() const { return *contents_.topics; }
  // The topics that can be undeleted, as pairs of TopicDeletion::unix_ms and id, the oldest first.
  const std::set<std::pair<int64_t, TopicId>>& deleted_topics() const { return *deleted_; }
  // Settings of brokers. The key is the broker's id in decimal, or "" for the settings of the
  // cluster.
  const std::map<std::string, ConfigMap>& broker_configs() const {
    return contents_.broker_configs;
  }
  const std::map<std::string, ConfigMap>& group_configs() const { return *contents_.group_configs; }
  // Return the stored settings of the cluster, of one broker, and of a group. They may be empty.
  const ConfigMap& ClusterConfigs() const;
  const ConfigMap& ConfigsOf(BrokerId broker) const;
  const ConfigMap& ConfigsOfGroup(const std::string& group) const;
  // Returns the defaults that the cluster has set for a topic, by the keys of the topic settings.
  ConfigMap DefaultsOfTopic(std::string_view topic) const;
  // The topics that were purged most recently. No new topic can get one of their ids.
  const PurgedTopics& purged_topics() const { return *contents_.purged_topics; }
  const SecurityMetadata& security() const { return contents_.security; }
  const BalanceState& balance() const { return *contents_.balance; }
  const BucketState& bucket() const { return contents_.bucket; }
  const LinkState& links() const { return contents_.links; }
  // Nodes may write everything up to feature_level(). All nodes must support required_level(),
  // which is greater between the two steps of an upgrade.
  FeatureLevel feature_level() const { return contents_.feature_level; }
  FeatureLevel required_level() const { return contents_.required_level; }
  // Returns UNSUPPORTED_VERSION unless `release` supports both feature_level() and
  // required_level().
  absl::Status CheckSupportedBy(const Release& release) const;
  // The number of all partitions, and of those that belong to deleted topics.
  size_t partition_count() const { return partition_count_; }
  size_t deleted_partition_count() const { return deleted_partition_count_; }
  // The numbers of the topics and the partitions that clients can see.
  size_t visible_topic_count() const {
    return topics_including_deleted().size() - deleted_->size();
  }
  size_t visible_partition_count() const { return partition_count_ - deleted_partition_count_; }

  // Return nullptr if the item does not exist. The pointers are valid until the image changes.
  const Broker* FindBroker(BrokerId id) const;
  const Topic* FindTopic(std::string_view name) const;
  const Topic* FindTopicById(TopicId id) const;
  // Returns the topic with this id, even if it is deleted. Clients must not see deleted topics, so
  // never use this for an id that a client has sent.
  const Topic* FindTopicIncludingDeleted(TopicId id) const;
  // Returns the topic whose name equals `name` or collides with it (see CanonicalTopicName).
  const Topic* FindColliding(std::string_view name) const;
  // Returns the partition, or nullptr. It also finds the partitions of deleted topics, which the
  // brokers still replicate.
  const Partition* FindPartition(const PartitionId& id) const;

  // Returns true if the broker is neither fenced nor stopping, and has a replica of the partition
  // in a directory that is online.
  bool IsEligible(BrokerId broker, const Partition& partition) const;

  // Returns all partitions with a replica on `broker`, whether the replica is in the ISR or not.
  const std::set<PartitionId>& PartitionsOn(BrokerId broker) const;
  // Returns all partitions that `broker` leads. With kNoBroker, returns those without a leader.
  const std::set<PartitionId>& PartitionsLedBy(BrokerId broker) const;
  // Returns all partitions for which Partition::IsMoving() is true.
  const std::set<PartitionId>& MovingPartitions() const { return *moving_; }

  friend bool operator==(const MetadataImage& a, const MetadataImage& b);

 private:
  friend class MetadataReplay;

  // These methods change the values and keep the indexes consistent. They check nothing.
  void PutBroker(Broker broker);
  void RemoveBroker(BrokerId id);
  void PutTopic(Topic topic);
  Topic TakeTopic(TopicId id);
  // Sets Topic::name and Topic::deletion, and updates the indexes.
  void RenameTopic(TopicId id, std::string name, std::optional<TopicDeletion> deletion);
  void IndexName(const Topic& topic);
  void UnindexName(const Topic& topic);
  Topic& EditTopic(TopicId id) { return contents_.topics.Edit().at(id).Edit(); }
  // Replaces a partition, or appends a partition if `id.index` equals the topic's partition count.
  // `id.index` must not exceed that count.
  void PutPartition(const PartitionId& id, Partition partition);
  // Removes the partition with the greatest number.
  void RemoveLastPartition(TopicId id);
  void Index(const PartitionId& id, const Partition& partition);
  void Unindex(const PartitionId& id, const Partition& partition);

  MetadataContents contents_;

  // Indexes that are computed from the contents.
  CopyOnWrite<std::map<std::string, TopicId>> topic_by_canonical_name_;
  std::map<BrokerId, CopyOnWrite<std::set<PartitionId>>> partitions_on_;
  std::map<BrokerId, CopyOnWrite<std::set<PartitionId>>> partitions_led_by_;
  CopyOnWrite<std::set<PartitionId>> moving_;
  CopyOnWrite<std::set<std::pair<int64_t, TopicId>>> deleted_;
  size_t partition_count_ = 0;
  size_t deleted_partition_count_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_IMAGE_H_
