#ifndef CONCLAVE_BROKER_SERVER_LINKS_LINKED_REPLICA_H_
#define CONCLAVE_BROKER_SERVER_LINKS_LINKED_REPLICA_H_

#include <cstdint>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/copy/committed_batches.h"
#include "broker/link/copy/copy_target.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/replica_set.h"
#include "broker/server/bucket/bucket_service.h"
#include "broker/server/links/link_caller.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_check.h"
#include "conclave/v1/link_records.pb.h"

namespace conclave::broker {

// Gives a link access to a replica, for as long as that is the leader in its present epoch.
//
// Not thread-safe; use it on the shard's executor. The references must outlive it.
class LinkedReplica : public link::CopyTarget {
 public:
  struct Environment {
    ReplicaSet& replicas;
    BucketService& bucket;
    LinkCaller& caller;
    Executor& executor;
  };

  LinkedReplica(const Environment& environment, const Replica& leader, uint64_t link)
      : environment_(environment),
        id_(leader.id()),
        incarnation_(leader.incarnation()),
        epoch_(leader.leader()->leader_epoch()),
        link_(link) {}

  LeaderEpoch epoch() const { return epoch_; }
  uint64_t link_id() const { return link_; }
  // Returns false if the leadership has ended, or if the link does not copy the topic any more.
  bool IsCopied() const { return GetCopied().ok(); }

  const v1::LinkedPartitionRecord& record() const override { return links().CopyOf(id_); }
  bool is_paused() const override;
  absl::StatusOr<link::CopyLog> Describe() const override;
  bool CanRewind(Offset offset) const override;
  Future<absl::StatusOr<link::BatchRange>> Read(Offset from) override;
  Future<absl::Status> Append(std::vector<ProducedBatch> batches) override;
  Future<absl::Status> AwaitCommit(Offset end) override;
  void RequestStart(Offset start) override;
  Future<absl::Status> Store(v1::LinkedPartitionRecord changed) override;

 private:
  const LinkState& links() const { return environment_.replicas.image().links(); }
  absl::StatusOr<const Replica*> Get() const;
  absl::StatusOr<const Replica*> GetCopied() const;
  // Returns a callback that sets the promise in a later task, outside the code of the replica.
  Replica::Callback SetLater(const Future<absl::Status>::Promise& promise) const;
  // Returns whole batches, in which the aborted ones are empty.
  Future<absl::StatusOr<Buffer>> ReadVisible(Offset from);

  const Environment environment_;
  const PartitionId id_;
  const uint64_t incarnation_;
  const LeaderEpoch epoch_;
  const uint64_t link_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LINKS_LINKED_REPLICA_H_
