#include "broker/server/bucket/upload/log_from_tier_loader.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "broker/bucket/tier_reader.h"
#include "broker/partition/leadership/leadership.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/pending_truncation.h"
#include "broker/partition/replica/remembered_producers.h"
#include "broker/server/bucket/tier_reads.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/task_host.h"
#include "common/base/types/deletion_reason.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/record/batch_header.h"
#include "conclave/v1/errors.pb.h"
#include "glog/logging.h"

namespace conclave::broker {

absl::StatusOr<const Replica*> LogFromTierLoader::Get() const {
  ASSIGN_OR_RETURN(const Replica* const replica, context_.leadership->Get());
  if (replica->leader() == nullptr && replica->follower() == nullptr && !replica->is_truncating())
    return replica;
  return MakeError(v1::NOT_READY, "the replica is busy with another change");
}

Future<absl::Status> LogFromTierLoader::Load() {
  CO_ASSIGN_OR_RETURN(const Replica* const replica, Get());
  const PartitionTier tier = replica->metadata().tier;
  if (tier.pointer.is_backup() && tier.start() < tier.end())
    co_return co_await Download(tier.pointer);
  auto producers = co_await ReadProducers(replica->name(), tier.pointer);
  const int32_t epoch = tier.pointer.end_epoch();
  co_return co_await Reset(tier.end(), epoch < 0 ? std::nullopt : std::optional(LeaderEpoch(epoch)),
                           tier.end(), std::move(producers));
}

Future<v1::RememberedProducers> LogFromTierLoader::ReadProducers(std::string name,
                                                                 v1::TierPointer pointer) {
  auto read = ReadTierRoot(context_.bucket, context_.executor, context_.bucket_id,
                           context_.leadership->id(), pointer);
  for (int i = 0; i < 300 && !read.is_ready(); ++i)
    co_await Delay(context_.executor, Duration::Milliseconds(10));
  const absl::StatusOr<v1::TierRoot> root =
      read.is_ready() ? read.Take()
                      : MakeError(v1::REQUEST_TIMED_OUT, "the store has not answered within 3 s");
  if (root.ok()) co_return root->producers();
  LOG(WARNING)
      << name
      << ": leads without the state of its producers, so it may store a retried batch twice: "
      << Describe(root.status());
  co_return v1::RememberedProducers();
}

Future<absl::Status> LogFromTierLoader::Reset(Offset offset,
                                              std::optional<LeaderEpoch> epoch_before,
                                              Offset set_aside_from,
                                              v1::RememberedProducers producers) {
  constexpr Duration kPollInterval = Duration::Milliseconds(10);
  CO_ASSIGN_OR_RETURN(const Replica* const old, Get());
  // The log may have the last copy of records that the bucket has lost.
  if (old->metadata().tier.is_incomplete) set_aside_from = Offset(0);
  LOG(WARNING) << old->name() << ": the log ends at offset " << old->reader().end()
               << " and does not continue the records in the bucket, which end at offset "
               << old->metadata().tier.end() << ". The broker starts a new log at offset " << offset
               << " (reason: " << DeletionReason::kDiverged << ")";
  context_.leadership->Edit(Leadership::State::kElected)
      ->Truncate(PendingTruncation::Reset(offset, ProducersFromProto(producers), epoch_before,
                                          set_aside_from));
  for (;;) {
    co_await Delay(context_.executor, kPollInterval);
    CO_ASSIGN_OR_RETURN(const Replica* const replica, context_.leadership->Get());
    if (replica->is_truncating()) continue;
    if (replica->leader() != nullptr ||
        (replica->reader().local_start() == offset && replica->reader().end() == offset))
      co_return absl::OkStatus();
    co_return MakeError(v1::STORAGE_ERROR,
                        "the broker cannot replace its log; its own log file has the reason");
  }
}

Future<absl::Status> LogFromTierLoader::Download(v1::TierPointer pointer) {
  for (;;) {
    CO_ASSIGN_OR_RETURN(const Replica* const replica, context_.leadership->Get());
    const Offset log_end = replica->reader().end();
    if (is_downloading_ && log_end.value() >= pointer.end()) co_return absl::OkStatus();
    const Offset from =
        std::max(Offset(pointer.log_start()), is_downloading_ ? log_end : Offset(0));
    CO_ASSIGN_OR_RETURN(bucket::TierRead found,
                        co_await ReadTier(context_.bucket, context_.executor, context_.bucket_id,
                                          context_.leadership->id(), pointer, from, SIZE_MAX));
    // The old log stays until the bucket has answered.
    const Offset first = ParseBatchHeader(found.read.batches, 0)->base_offset;
    if (!is_downloading_ && (log_end > Offset(0) || first > Offset(0))) {
      CO_RETURN_IF_ERROR(co_await Reset(first, std::nullopt, Offset(0)));
    }
    is_downloading_ = true;
    CO_RETURN_IF_ERROR(co_await Append(std::move(found.read.batches), Offset(pointer.end())));
  }
}

Future<absl::Status> LogFromTierLoader::Append(Buffer batches, Offset end) {
  while (!batches.empty()) {
    CO_RETURN_IF_ERROR(Get().status());
    const Future<absl::Status>::Promise changed;
    {
      const ReplicaHandle replica = context_.leadership->Edit(Leadership::State::kElected);
      if (const auto bytes = replica->appender().PrepareFollowerAppend(batches, end)) {
        CO_RETURN_IF_ERROR(replica->appender().AppendAsFollower(batches.Sub(0, *bytes)));
        batches = batches.Sub(*bytes, batches.size() - *bytes);
        continue;
      }
      replica->appender().AfterFileChange(
          [changed, &executor = context_.executor](const absl::Status& result) {
            executor.Post([changed, result] { changed.Set(result); });
          });
    }
    CO_RETURN_IF_ERROR(co_await changed.future());
  }
  co_return absl::OkStatus();
}

}  // namespace conclave::broker
