#ifndef CONCLAVE_COMMON_DATA_METADATA_REPLAY_H_
#define CONCLAVE_COMMON_DATA_METADATA_REPLAY_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/data/metadata/bucket_state.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"

namespace conclave {

// Applies one batch to an image: call Record() for each record, then Finish(). If any call fails,
// call RollBack().
class MetadataReplay {
 public:
  // `image` must outlive this object.
  MetadataReplay(MetadataImage& image, MetadataPosition position)
      : image_(image), position_(position) {}

  absl::Status Record(const v1::MetadataRecord& record);
  // Adds a broker while a full metadata image is loaded. `state` has more fields than a
  // registration record.
  absl::Status Restore(const v1::BrokerState& state);
  // Adds the id of a purged topic from a complete image. All topics must have been added before.
  absl::Status RestorePurged(const std::string& topic_id);

  // Checks the rules between brokers and partitions after the last record, and sets the position of
  // the image.
  absl::Status Finish();
  // Restores the image to its state before the first record.
  void RollBack();

  const MetadataDelta& delta() const { return delta_; }

 private:
  absl::Status Replay(const v1::ClusterRecord& record);
  absl::Status Replay(const v1::RegisterBrokerRecord& record);
  absl::Status Replay(const v1::BrokerChangeRecord& record);
  absl::Status Replay(const v1::UnregisterBrokerRecord& record);
  absl::Status Replay(const v1::TopicRecord& record);
  absl::Status ReplayTopicChange(const v1::TopicRecord& record);
  // Checks the topic name in the record. No other topic may use the name, unless the record is for
  // a deleted topic.
  absl::Status CheckNameOf(const v1::TopicRecord& record) const;
  absl::Status Replay(const v1::RemoveTopicRecord& record);
  absl::Status Replay(const v1::PartitionRecord& record);
  absl::Status Replay(const v1::PartitionChangeRecord& record);
  absl::Status Replay(const v1::ConfigRecord& record);
  absl::Status ReplayTopicConfig(const v1::ConfigRecord& record);
  absl::Status ReplayBrokerConfig(const v1::ConfigRecord& record);
  absl::Status ReplayGroupConfig(const v1::ConfigRecord& record);
  // Applies a new cluster default to all topics that do not override the setting.
  void ApplyTopicDefault(const std::string& key, const std::optional<std::string>& value);
  absl::Status Replay(const v1::ProducerIdsRecord& record);
  absl::Status Replay(const v1::User& record);
  absl::Status Replay(const v1::AclRecord& record);
  absl::Status Replay(const v1::Quota& record);
  absl::Status Replay(const v1::RevocationRecord& record);
  absl::Status Replay(const v1::FeatureLevelRecord& record);
  absl::Status Replay(const v1::BalanceRecord& record);
  absl::Status Replay(const v1::BucketRecord& record);
  absl::Status Replay(const v1::TierRecord& record);
  absl::Status Replay(const v1::RestoredEndsRecord& record);
  absl::Status Replay(const v1::LinkRecord& record);
  absl::Status Replay(const v1::LinkedTopicRecord& record);
  absl::Status Replay(const v1::LinkedPartitionRecord& record);
  absl::Status Replay(const v1::CopiedAclRecord& record);
  // Returns the mutable state of the cluster links. RollBack() undoes any changes to it.
  LinkState& EditLinks();
  // Call this before a topic leaves its link.
  void KeepRewinds(TopicId topic);
  // Returns the mutable state of the bucket. RollBack() undoes any changes to it.
  BucketState& EditBucket();
  // Returns the mutable security metadata. RollBack() undoes any changes to it.
  SecurityMetadata& EditSecurity();

  void PutBroker(Broker broker);
  void RememberPurged(TopicId id);
  absl::Status CheckReplicasAreRegistered(const Partition& partition) const;
  absl::Status CheckLeader(const PartitionId& id) const;

  MetadataImage& image_;
  const MetadataPosition position_;
  MetadataDelta delta_;
  // Functions that undo the changes. RollBack() runs them in reverse order.
  std::vector<std::function<void()>> undo_;
  bool has_edited_security_ = false;
  bool has_edited_bucket_ = false;
  bool has_edited_links_ = false;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_REPLAY_H_
