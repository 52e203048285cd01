#include "broker/server/link/leader_mirror_target.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "broker/link/sync/destination_cluster.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/replica.h"
#include "broker/partition/role_assigner.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/task_host.h"
#include "common/base/types/time.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/link_updates.pb.h"
#include "glog/logging.h"

namespace conclave::broker {

bool LeaderMirrorTarget::is_paused() const {
  return !IsMirrored() || links_.Find(link_)->settings().is_paused();
}

absl::StatusOr<link::MirrorLogState> LeaderMirrorTarget::Describe() const {
  ASSIGN_OR_RETURN(const Replica* const replica, leadership_->Get());
  link::MirrorLogState log;
  log.start = replica->reader().start();
  log.committed = replica->high_watermark();
  log.end = replica->reader().end();
  log.local_start = replica->reader().local_start();
  log.bytes = replica->log().size_bytes();
  log.newest_segment = replica->log().newest_segment();
  log.tombstones_removed_below = replica->reader().tombstones_removed_below();
  if (const Offset stable = replica->log().transactions().LastStableOffset(log.end);
      stable < log.end)
    log.open_transaction = stable;
  if (replica->config().compaction)
    log.tombstone_retention = replica->config().compaction->delete_retention;
  log.is_replicated = replica->leader()->IsFullyReplicated();
  log.has_cut_level = caller_.image().feature_level() >= kCutLevel;
  return log;
}

bool LeaderMirrorTarget::CanRewind(Offset offset) const {
  const Replica* replica = leadership_->Find();
  return replica != nullptr && MustRewind(*replica, offset, epoch() + 1);
}

Future<absl::StatusOr<link::BatchRange>> LeaderMirrorTarget::Read(Offset from) {
  constexpr size_t kReadBytes = 1 << 20;
  CO_ASSIGN_OR_RETURN(const Buffer bytes, co_await leadership_->Read({"link"}, from, kReadBytes));
  CO_ASSIGN_OR_RETURN(const auto placed, CheckBatchRun(bytes));
  link::BatchRange range{{}, from};
  for (const PlacedBatch& batch : placed) {
    range.batches.push_back(
        {bytes.Sub(batch.position, static_cast<size_t>(batch.header.size_bytes())), batch.header});
    range.end = batch.header.next_offset();
  }
  if (range.end > from) co_return range;
  co_return MakeError(v1::NOT_READY, "the copy has no batch at offset ", from.value());
}

Future<absl::Status> LeaderMirrorTarget::Append(std::vector<ProducedBatch> batches) {
  // The shard serves its other partitions after this many batches.
  constexpr size_t kBatchesInOneTask = 256;
  for (size_t count = 0; const ProducedBatch& batch : batches) {
    if (++count % kBatchesInOneTask == 0) co_await Delay(executor_, Duration());
    CO_ASSIGN_OR_RETURN(const Replica* const replica, leadership_->Get());
    CHECK(IsMirrored()) << replica->name();
    CHECK_EQ(batch.header.base_offset, replica->reader().end()) << replica->name();
    CO_RETURN_IF_ERROR(co_await leadership_->Append(batch));
  }
  co_return absl::OkStatus();
}

void LeaderMirrorTarget::RequestStart(Offset start) {
  // A leader that is cut off may not know that the topic has been promoted.
  if (!leadership_->IsConfirmed()) return;
  const ReplicaHandle replica = leadership_->Edit(Leadership::State::kLeading);
  CHECK(IsMirrored()) << replica->name();
  replica->trimmer().RequestStart(std::min(start, replica->last_stable_offset()));
}

Future<absl::Status> LeaderMirrorTarget::Store(v1::LinkedPartitionRecord changed) {
  CO_RETURN_IF_ERROR(leadership_->Get().status());
  changed.set_topic_id(id_.topic.ToBytes());
  changed.set_partition(id_.index.value());
  changed.set_version(changed.version() + 1);
  v1::UpdateLinkRequest::Partition update;
  *update.mutable_next() = changed;
  update.set_leader_epoch(epoch().value());
  CO_RETURN_IF_ERROR(co_await caller_.UpdatePartition(link_, std::move(update)));
  const auto is_stored = [&](const MetadataImage&) {
    return record().version() >= changed.version();
  };
  if (co_await caller_.AwaitMetadata(is_stored)) co_return absl::OkStatus();
  co_return MakeError(v1::METADATA_BEHIND,
                      "the broker does not receive the changes of the metadata");
}

Future<absl::StatusOr<std::set<std::string>>> LeaderMirrorTarget::ListGroups() {
  const std::set<TopicId> topics = {id_.topic};
  CO_ASSIGN_OR_RETURN(const link::LocalGroups groups, co_await caller_.ListGroups(topics));
  std::set<std::string> names;
  for (const auto& [name, group] : groups) names.insert(name);
  co_return names;
}

}  // namespace conclave::broker
