#ifndef CONCLAVE_BROKER_SERVER_LINK_LEADER_MIRROR_TARGET_H_
#define CONCLAVE_BROKER_SERVER_LINK_LEADER_MIRROR_TARGET_H_

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/mirror/committed_batches.h"
#include "broker/link/mirror/mirror_target.h"
#include "broker/partition/leadership/leadership.h"
#include "broker/server/link/destination_client.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_check.h"
#include "conclave/internal/link_records.pb.h"

namespace conclave::broker {

// Lets a cluster link read and write a local partition while this broker leads it in one leader
// epoch.
//
// Not thread-safe; use it on the shard's executor. The references must outlive it.
class LeaderMirrorTarget : public link::MirrorTarget {
 public:
  LeaderMirrorTarget(std::unique_ptr<Leadership> leadership, uint64_t link, const LinkState& links,
                     DestinationClient& caller, Executor& executor)
      : leadership_(std::move(leadership)),
        link_(link),
        links_(links),
        caller_(caller),
        executor_(executor) {}

  LeaderEpoch epoch() const { return leadership_->epoch(); }
  uint64_t link_id() const { return link_; }
  // Returns false if the leadership has ended, or if the link does not mirror the topic any more.
  // The caller must then destroy the PartitionMirror in the same executor task.
  bool IsMirrored() const {
    return leadership_->Find() && links_.CopyingLinkOf(id_.topic) == link_;
  }

  const v1::LinkedPartitionRecord& record() const override { return links_.CopyOf(id_); }
  bool is_paused() const override;
  absl::StatusOr<link::MirrorLogState> Describe() const override;
  bool CanRewind(Offset offset) const override;
  Future<absl::StatusOr<std::set<std::string>>> ListGroups() override;
  Future<absl::StatusOr<link::BatchRange>> Read(Offset from) override;
  Future<absl::Status> Append(std::vector<ProducedBatch> batches) override;
  Future<absl::Status> AwaitCommit(Offset end) override { return leadership_->AwaitCommit(end); }
  void RequestStart(Offset start) override;
  Future<absl::Status> Store(v1::LinkedPartitionRecord changed) override;

 private:
  std::unique_ptr<Leadership> leadership_;
  const PartitionId id_ = leadership_->id();
  const uint64_t link_;
  const LinkState& links_;
  DestinationClient& caller_;
  Executor& executor_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LINK_LEADER_MIRROR_TARGET_H_
