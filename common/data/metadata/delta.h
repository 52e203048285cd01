#ifndef CONCLAVE_COMMON_DATA_METADATA_DELTA_H_
#define CONCLAVE_COMMON_DATA_METADATA_DELTA_H_

#include <map>
#include <set>
#include <string>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave {

class MetadataImage;

// Lists the ids and names of everything that differs between two metadata images. The values are in
// the newer image.
struct MetadataDelta {
  bool cluster_changed = false;
  // Brokers that were registered, changed or unregistered.
  std::set<BrokerId> brokers;
  // New topics with their names.
  std::map<TopicId, std::string> created_topics;
  // Topics that were deleted or undeleted, with the names that they had before. They are also in
  // `topic_configs`.
  std::map<TopicId, std::string> renamed_topics;
  // Purged topics with the names that they had before. Their partitions and settings are not listed
  // separately.
  std::map<TopicId, std::string> purged_topics;
  // Partitions that were created or changed.
  std::set<PartitionId> partitions;
  // Topics whose settings in effect have changed, also through a default of the cluster. This
  // includes topics that a link has begun or ceased to copy.
  std::set<TopicId> topic_configs;
  // Brokers with changed settings. "" stands for the settings of the cluster.
  std::set<std::string> broker_configs;
  bool producer_ids_changed = false;
  // Partitions with a new pointer to their manifest in the bucket. Clients need not learn of this.
  std::set<PartitionId> tiers;
  // True if the bucket or its owner has changed. This can affect the PartitionTier of every
  // partition.
  bool bucket_changed = false;

  bool empty() const;

  void TopicCreated(TopicId id, std::string name);
  void TopicRenamed(TopicId id, std::string old_name);
  // Marks the topic as purged, and drops its other changes from this delta. A topic that was also
  // created in this delta is not listed at all.
  void TopicPurged(TopicId id, std::string name);
  // Adds the changes of `later`, which must begin at the image at which this delta ends.
  void Merge(const MetadataDelta& later);

  friend bool operator==(const MetadataDelta&, const MetadataDelta&) = default;
};

// Returns the differences between two images. A broker needs them when it receives a full image
// instead of incremental changes.
MetadataDelta DeltaBetween(const MetadataImage& before, const MetadataImage& after);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_DELTA_H_
