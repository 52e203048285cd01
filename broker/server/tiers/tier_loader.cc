#include "broker/server/tiers/tier_loader.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "broker/partition/replica/pending_replicas.h"
#include "broker/replication/types.h"
#include "broker/server/bucket/tier_reads.h"
#include "broker/tier/tier_reader.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/task_host.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/record/batch_header.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::broker {

absl::StatusOr<const Replica*> TierLoader::Get() const {
  ASSIGN_OR_RETURN(const Replica* const replica, elected_.Get());
  if (replica->leader() == nullptr && replica->follower() == nullptr && !replica->is_truncating())
    return replica;
  return MakeError(v1::NOT_READY, "the replica is busy with another change");
}

Future<absl::Status> TierLoader::Load() {
  CO_ASSIGN_OR_RETURN(const Replica* const replica, Get());
  const PartitionTier tier = replica->tier();
  if (tier.pointer.is_backup() && tier.start() < tier.end())
    co_return co_await Download(tier.pointer);
  const int32_t epoch = tier.pointer.end_epoch();
  co_return co_await Reset(tier.end(), epoch < 0 ? std::nullopt : std::optional(LeaderEpoch(epoch)),
                           tier.end());
}

Future<absl::Status> TierLoader::Reset(Offset offset, std::optional<LeaderEpoch> epoch_before,
                                       Offset set_aside_from) {
  constexpr Duration kPollInterval = Duration::Milliseconds(10);
  CO_RETURN_IF_ERROR(Get().status());
  elected_.replicas.FindForUpdate(elected_.id)->ResetForTier(offset, epoch_before, set_aside_from);
  for (;;) {
    co_await Delay(elected_.executor, kPollInterval);
    CO_ASSIGN_OR_RETURN(const Replica* const replica, elected_.Get());
    if (replica->is_truncating()) continue;
    if (replica->leader() != nullptr ||
        (replica->reader().local_start() == offset && replica->reader().end() == offset))
      co_return absl::OkStatus();
    co_return MakeError(v1::STORAGE_ERROR,
                        "the broker cannot replace its log; its own log file has the reason");
  }
}

Future<absl::Status> TierLoader::Download(v1::TierPointer pointer) {
  for (;;) {
    CO_ASSIGN_OR_RETURN(const Replica* const replica, elected_.Get());
    const Offset log_end = replica->reader().end();
    if (is_downloading_ && log_end.value() >= pointer.end()) co_return absl::OkStatus();
    const Offset from =
        std::max(Offset(pointer.log_start()), is_downloading_ ? log_end : Offset(0));
    CO_ASSIGN_OR_RETURN(tier::TierRead found,
                        co_await ReadTier(elected_.bucket, elected_.executor, elected_.bucket_id,
                                          elected_.id, pointer, from, SIZE_MAX));
    // The old log stays until the bucket has answered.
    const Offset first = ParseBatchHeader(found.read.batches, 0)->base_offset;
    if (!is_downloading_ && (log_end > Offset(0) || first > Offset(0))) {
      CO_RETURN_IF_ERROR(co_await Reset(first, std::nullopt, Offset(0)));
    }
    is_downloading_ = true;
    CO_RETURN_IF_ERROR(co_await Append(std::move(found.read.batches), Offset(pointer.end())));
  }
}

Future<absl::Status> TierLoader::Append(Buffer batches, Offset end) {
  while (!batches.empty()) {
    CO_RETURN_IF_ERROR(Get().status());
    const Future<absl::Status>::Promise changed;
    {
      const ReplicaHandle replica = elected_.replicas.FindForUpdate(elected_.id);
      if (const auto bytes = replica->PrepareFollowerAppend(
              {batches, Offset(), Offset(), replication::Round(), end})) {
        CO_RETURN_IF_ERROR(replica->AppendFromTier(batches.Sub(0, *bytes)));
        batches = batches.Sub(*bytes, batches.size() - *bytes);
        continue;
      }
      replica->AfterFileChange(
          [changed, &executor = elected_.executor](const absl::Status& result) {
            executor.Post([changed, result] { changed.Set(result); });
          });
    }
    CO_RETURN_IF_ERROR(co_await changed.future());
  }
  co_return absl::OkStatus();
}

}  // namespace conclave::broker
