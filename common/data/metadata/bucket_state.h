#ifndef CONCLAVE_COMMON_DATA_METADATA_BUCKET_STATE_H_
#define CONCLAVE_COMMON_DATA_METADATA_BUCKET_STATE_H_

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/base/types/ids.h"
#include "common/data/metadata/comparable.h"
#include "common/data/metadata/copy_on_write.h"
#include "common/data/metadata/copy_on_write_vector.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/restored_end.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/cluster_types.pb.h"

namespace conclave {

// The metadata of tiered storage: the cluster's bucket, and a pointer to each partition's data in
// it (docs/decisions/0079-records-in-a-bucket.md). Copies are cheap, and follow the rules of
// CopyOnWrite.
class BucketState {
 public:
  bool is_set() const { return !record().url().empty(); }
  const v1::BucketRecord& record() const { return record_->message; }

  // Returns the pointer to the partition's manifest in the bucket. If there is none, the result is
  // empty and has owner 0.
  const v1::TierPointer& PointerOf(const PartitionId& id) const;
  // Returns true if a partition of the topic has a pointer to a manifest in the bucket.
  bool HasTier(TopicId topic) const { return tiers_->contains(topic); }
  // Calls `visit` for each partition that has a pointer to a manifest in the bucket, in partition
  // order.
  void ForEachTier(
      const std::function<void(const PartitionId&, const v1::TierPointer&)>& visit) const;

  // Returns where the partition ended when it was restored from the bucket; nullopt if the topic
  // was not restored.
  std::optional<RestoredEnd> RestoredEndOf(const PartitionId& id,
                                           const std::string& group = "") const;
  void ForEachRestoredTopic(const std::function<void(const v1::RestoredEndsRecord&)>& visit) const;

  // Sets the cluster's bucket. A change to a different bucket removes all tier pointers and
  // restored end offsets.
  void SetRecord(v1::BucketRecord record);
  void SetPointer(const PartitionId& id, v1::TierPointer pointer);
  void SetRestoredEnds(TopicId topic, v1::RestoredEndsRecord record);
  void ForgetRestoredEnds(TopicId topic) { restored_.Edit().erase(topic); }
  // Removes the tier pointers of a topic, and notes that the topic's objects in the bucket must be
  // deleted.
  void PurgeTopic(TopicId topic);

  friend bool operator==(const BucketState&, const BucketState&) = default;

 private:
  using Pointers = CopyOnWriteVector<Comparable<v1::TierPointer>>;

  CopyOnWrite<Comparable<v1::BucketRecord>> record_;
  CopyOnWrite<std::map<TopicId, CopyOnWrite<Pointers>>> tiers_;
  CopyOnWrite<std::map<TopicId, CopyOnWrite<Comparable<v1::RestoredEndsRecord>>>> restored_;
};

// Returns true if this change of the bucket can affect the tiered storage state (PartitionTier) of
// any partition.
bool ChangesTiers(const v1::BucketRecord& before, const v1::BucketRecord& after);

v1::TierRecord ToTierRecord(const PartitionId& id, const v1::TierPointer& pointer);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_BUCKET_STATE_H_
