#include "broker/server/links/linked_replica.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/partition/reads/batch_source.h"
#include "broker/partition/replica/partition_reader.h"
#include "broker/partition/replica/pending_replicas.h"
#include "broker/server/bucket/tier_reads.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/link_updates.pb.h"

namespace conclave::broker {

absl::StatusOr<const Replica*> LinkedReplica::Get() const {
  const Replica* replica = environment_.replicas.Find(id_);
  if (environment_.replicas.is_serving() && replica != nullptr &&
      replica->incarnation() == incarnation_ && replica->leader() != nullptr &&
      replica->leader()->leader_epoch() == epoch_)
    return replica;
  return MakeError(v1::NOT_READY, "this broker is not the leader of the partition any more");
}

absl::StatusOr<const Replica*> LinkedReplica::GetCopied() const {
  ASSIGN_OR_RETURN(const Replica* const replica, Get());
  if (replica->is_linked() && links().CopyingLinkOf(id_.topic) == link_) return replica;
  return MakeError(v1::NOT_READY, "the link does not copy the topic any more");
}

Replica::Callback LinkedReplica::SetLater(const Future<absl::Status>::Promise& promise) const {
  return [promise, &executor = environment_.executor](const absl::Status& result) {
    executor.Post([promise, result] { promise.Set(result); });
  };
}

bool LinkedReplica::is_paused() const {
  return !IsCopied() || links().Find(link_)->settings().is_paused();
}

absl::StatusOr<link::CopyLog> LinkedReplica::Describe() const {
  ASSIGN_OR_RETURN(const Replica* const replica, Get());
  link::CopyLog log;
  log.start = replica->reader().start();
  log.committed = replica->high_watermark();
  log.end = replica->reader().end();
  log.local_start = replica->reader().local_start();
  log.bytes = replica->log().size_bytes();
  log.newest_segment = replica->log().newest_segment();
  log.tombstones_removed_below = replica->tombstones_removed_below();
  if (const Offset stable = replica->log().transactions().LastStableOffset(log.end);
      stable < log.end)
    log.open_transaction = stable;
  if (replica->config().compaction)
    log.tombstone_retention = replica->config().compaction->delete_retention;
  log.is_replicated = replica->leader()->IsFullyReplicated();
  return log;
}

bool LinkedReplica::CanRewind(Offset offset) const {
  const auto replica = Get();
  return replica.ok() && (*replica)->MustRewind(offset, epoch_ + 1);
}

Future<absl::StatusOr<Buffer>> LinkedReplica::ReadVisible(Offset from) {
  constexpr size_t kReadBytes = 1 << 20;
  Future<absl::Status>::Promise ready;
  BatchSource source(environment_.replicas.reads(), [&] { SetLater(ready)(absl::OkStatus()); });
  for (;;) {
    CO_ASSIGN_OR_RETURN(const Replica* const replica, Get());
    const PartitionReader reader = replica->reader();
    if (from >= reader.start() && from < reader.local_start()) {
      const uint64_t bucket = environment_.replicas.image().bucket().record().id();
      CO_ASSIGN_OR_RETURN(const auto found,
                          co_await ReadTier(environment_.bucket, environment_.executor, bucket, id_,
                                            replica->tier().pointer, from, kReadBytes));
      co_return found.aborted.Hide(found.read.batches);
    }
    CO_ASSIGN_OR_RETURN(auto read, source.Read(*replica, {"link"}, from, kReadBytes, reader.end()));
    if (read) co_return reader.AbortedIn(from, read->next_offset, SIZE_MAX).Hide(read->batches);
    CO_RETURN_IF_ERROR(co_await ready.future());
    ready = {};
  }
}

Future<absl::StatusOr<link::BatchRange>> LinkedReplica::Read(Offset from) {
  CO_ASSIGN_OR_RETURN(const Buffer bytes, co_await ReadVisible(from));
  CO_ASSIGN_OR_RETURN(const auto placed, CheckBatchRun(bytes));
  link::BatchRange range{{}, from};
  for (const PlacedBatch& batch : placed) {
    range.batches.push_back(
        {bytes.Sub(batch.position, static_cast<size_t>(batch.header.size_bytes())), batch.header});
    range.end = batch.header.next_offset();
  }
  if (range.end > from) co_return range;
  co_return MakeError(v1::NOT_READY,
                      absl::StrCat("the copy has no batch at offset ", from.value()));
}

Future<absl::Status> LinkedReplica::Append(std::vector<ProducedBatch> batches) {
  // The shard serves its other partitions after this many batches.
  constexpr size_t kBatchesInOneTask = 256;
  for (size_t next = 0; next < batches.size();) {
    CO_RETURN_IF_ERROR(GetCopied().status());
    const Future<absl::Status>::Promise changed;
    {
      const ReplicaHandle replica = environment_.replicas.FindForUpdate(id_);
      CO_RETURN_IF_ERROR(replica->leader()->CheckAppendToAll());
      const size_t end = std::min(batches.size(), next + kBatchesInOneTask);
      for (; next < end && replica->CanAppend(batches[next].header, batches[next].bytes.size());
           ++next)
        CO_RETURN_IF_ERROR(replica->AppendCopied(batches[next].bytes, batches[next].header));
      if (next == batches.size()) break;
      if (next == end) {
        SetLater(changed)(absl::OkStatus());
      } else {
        replica->AppendLater(batches[next].header, batches[next].bytes.size(), SetLater(changed));
      }
    }
    CO_RETURN_IF_ERROR(co_await changed.future());
  }
  co_return absl::OkStatus();
}

Future<absl::Status> LinkedReplica::AwaitCommit(Offset end) {
  CO_ASSIGN_OR_RETURN(const Replica* const replica, Get());
  if (replica->high_watermark() >= end) co_return absl::OkStatus();
  const Future<absl::Status>::Promise committed;
  environment_.replicas.FindForUpdate(id_)->AwaitCommit(end, SetLater(committed));
  co_return co_await committed.future();
}

void LinkedReplica::RequestStart(Offset start) {
  const auto replica = GetCopied();
  // A leader that is cut off may not know that the topic has been promoted.
  if (replica.ok() && environment_.replicas.lease().Holds(**replica))
    environment_.replicas.FindForUpdate(id_)->RequestStart(
        std::min(start, (*replica)->last_stable_offset()));
}

Future<absl::Status> LinkedReplica::Store(v1::LinkedPartitionRecord changed) {
  CO_RETURN_IF_ERROR(GetCopied().status());
  changed.set_topic_id(id_.topic.ToBytes());
  changed.set_partition(id_.index.value());
  changed.set_version(changed.version() + 1);
  v1::UpdateLinkRequest::Partition update;
  *update.mutable_next() = changed;
  update.set_leader_epoch(epoch_.value());
  CO_RETURN_IF_ERROR(co_await environment_.caller.UpdatePartition(link_, std::move(update)));
  const auto is_stored = [&](const MetadataImage&) {
    return record().version() >= changed.version();
  };
  if (co_await environment_.caller.AwaitMetadata(is_stored)) co_return absl::OkStatus();
  co_return MakeError(v1::METADATA_BEHIND,
                      "the broker does not receive the changes of the metadata");
}

}  // namespace conclave::broker
