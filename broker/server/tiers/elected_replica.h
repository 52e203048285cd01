#ifndef CONCLAVE_BROKER_SERVER_TIERS_ELECTED_REPLICA_H_
#define CONCLAVE_BROKER_SERVER_TIERS_ELECTED_REPLICA_H_

#include <cstdint>

#include "absl/status/statusor.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica_set.h"
#include "broker/server/bucket/bucket_service.h"
#include "common/base/error/error.h"
#include "common/base/executor/executor.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/tier/tier_commit.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::broker {

// Refers to a replica for as long as this broker is its elected leader in one epoch. Coroutines use
// it, because anything may happen to the replica while they wait.
//
// Not thread-safe; use it on the shard's executor. The references must outlive it.
struct ElectedReplica {
  // Returns nullptr if the election, the replica or the bucket has ended.
  const Replica* Find() const {
    const MetadataImage& image = replicas.image();
    const Partition* partition = image.FindPartition(id);
    const Replica* replica = replicas.Find(id);
    const bool is_same =
        replicas.is_serving() && partition != nullptr && replica != nullptr &&
        replica->incarnation() == incarnation && partition->leader == replicas.self() &&
        partition->leader_epoch == authority.leader_epoch &&
        replicas.broker_epoch() == authority.broker_epoch &&
        image.bucket().record().id() == bucket_id && BucketOwnerOf(image) == authority.owner;
    return is_same ? replica : nullptr;
  }
  // Like Find(), but returns FENCED_LEADER_EPOCH instead of nullptr.
  absl::StatusOr<const Replica*> Get() const {
    if (const Replica* replica = Find()) return replica;
    return MakeError(v1::FENCED_LEADER_EPOCH,
                     "this broker is not the leader of the partition any more");
  }

  ReplicaSet& replicas;
  BucketService& bucket;
  Executor& executor;
  PartitionId id;
  uint64_t incarnation = 0;
  uint64_t bucket_id = 0;
  // The owner is 0 if the cluster may only read the bucket.
  TierAuthority authority;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TIERS_ELECTED_REPLICA_H_
