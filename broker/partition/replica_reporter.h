#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_REPORTER_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_REPORTER_H_

#include <functional>
#include <utility>

#include "broker/partition/disk/replica_report.h"
#include "broker/partition/disk/truncated_record_store.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/shard_scope.h"

namespace conclave::broker {

// Keeps the report about this shard's replicas up to date, and passes on each change. Not
// thread-safe; use it on the shard's executor. All references must outlive this object.
class ReplicaReporter {
 public:
  ReplicaReporter(const ShardScope& shard, const MetadataImage& image,
                  const LocalPartitionRegistry& partitions, const TruncatedRecordStore& set_aside,
                  std::function<void(const ReplicaReport&)> on_change)
      : shard_(shard),
        image_(image),
        partitions_(partitions),
        set_aside_(set_aside),
        on_change_(std::move(on_change)) {
    current_.directory = shard.directory;
  }

  // Rebuilds the report for the controller. Call this after any reported state has changed.
  void Update();
  // Sets whether the disk is short of space, and updates the report if the value has changed.
  void SetShortOfSpace(bool is_short) {
    if (std::exchange(is_short_of_space_, is_short) != is_short) Update();
  }
  // True if the current report names a damaged replica. Damage can disappear without a change of
  // the metadata, so call Update() regularly then.
  bool HasDamage() const { return !current_.damaged.empty(); }
  const ReplicaReport& current() const { return current_; }

 private:
  const ShardScope shard_;
  const MetadataImage& image_;
  const LocalPartitionRegistry& partitions_;
  const TruncatedRecordStore& set_aside_;
  const std::function<void(const ReplicaReport&)> on_change_;
  ReplicaReport current_;
  bool is_short_of_space_ = false;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_REPORTER_H_
