#ifndef CONCLAVE_CLIENT_CONSUMER_POSITION_FINDER_H_
#define CONCLAVE_CLIENT_CONSUMER_POSITION_FINDER_H_

#include <cstdint>

#include "absl/status/statusor.h"
#include "client/base/topic_partition.h"
#include "client/consumer/assigned_partitions.h"
#include "client/consumer/consumer_context.h"
#include "client/consumer/consumer_options.h"
#include "client/consumer/offset_lookup.h"
#include "client/metadata/metadata_cache.h"
#include "common/base/executor/lifetime.h"

namespace conclave::client {

// Finds a position for each partition that has none, from its StartAt or from the reset policy.
// Also notices when a position has become invalid because its topic was deleted. Errors fail the
// partition.
//
// Use and destroy the object on the executor. The arguments of the constructor must outlive it.
class PositionFinder {
 public:
  PositionFinder(ConsumerContext& context, AssignedPartitions& partitions, OffsetLookup& lookup)
      : context_(context), partitions_(partitions), lookup_(lookup) {}

  // Checks the metadata for assigned topics that are missing, deleted or recreated. Call this
  // before StartLookups().
  void CheckTopics();
  void StartLookups();

 private:
  // Fails the partition and returns true if its topic was deleted.
  bool CheckDeleted(const TopicPartition& name, AssignedPartition& partition,
                    const MetadataCache::Topic& topic);
  void LookUp(const TopicPartition& name, AssignedPartition& partition);
  StartAt StartOfPolicy(const AssignedPartition& partition) const;
  void HandleLookupResult(const TopicPartition& name, uint64_t generation,
                          absl::StatusOr<OffsetAnswer> answer);
  void Skip(const TopicPartition& name, AssignedPartition& partition, const OffsetAnswer& bounds);
  void SetByPolicy(const TopicPartition& name, AssignedPartition& partition,
                   const OffsetAnswer& answer);

  ConsumerContext& context_;
  AssignedPartitions& partitions_;
  OffsetLookup& lookup_;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONSUMER_POSITION_FINDER_H_
