#include "broker/server/tiers/tier_changes.h"

#include <algorithm>
#include <optional>

#include "absl/status/status.h"
#include "broker/partition/reads/batch_source.h"
#include "broker/partition/replica/remembered_producers.h"
#include "broker/partition/replica/replica.h"
#include "broker/server/bucket/bucket_service.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/data/record/batch_filter.h"
#include "conclave/v1/errors.pb.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

constexpr size_t kUploadReadBytes = size_t{4} << 20;

absl::Status LogHasChanged() {
  return MakeError(v1::NOT_READY, "the log has changed during its upload");
}

Future<absl::Status> Immediately(absl::Status status) { co_return status; }

}  // namespace

Future<TierChanges::Result> TierChanges::Change(TierWriters::Work work) {
  return leader_.bucket.Call<Result>(
      leader_.executor, leader_.bucket_id, BucketService::Kind::kChange,
      [id = leader_.id, authority = leader_.authority, generation = pointer_.generation(),
       work = std::move(work)](BucketService::Opened& opened) mutable {
        return opened.writers.Change(id, authority, generation, std::move(work));
      });
}

Future<TierChanges::Result> TierChanges::Adopt() {
  return Change([](tier::TierWriter&) { return Immediately(absl::OkStatus()); });
}

Future<TierChanges::Result> TierChanges::Confirm() {
  return leader_.bucket.Call<Result>(
      leader_.executor, leader_.bucket_id, BucketService::Kind::kChange,
      [id = leader_.id, authority = leader_.authority](BucketService::Opened& opened) {
        return opened.writers.Confirm(id, authority);
      });
}

Future<TierChanges::Result> TierChanges::Run(TierStep step, LogFacts log) {
  using enum TierStep::Kind;
  if (step.kind == kUpload) return Upload(log.stable);
  if (step.kind == kExpire) return Expire(step.retention, step.reason);
  if (step.kind == kLeave)
    return Change([](tier::TierWriter& writer) { return writer.TurnIntoBackup(); });
  const Offset start = std::max(log.local_start, Offset(pointer_.log_start()));
  return step.kind == kReplaceBackup ? Replace(start, log.stable, /*is_backup=*/true)
                                     : Replace(start, start, /*is_backup=*/false);
}

Future<TierChanges::Result> TierChanges::Expire(tier::Retention retention, DeletionReason reason) {
  CO_ASSIGN_OR_RETURN(const Replica* const replica, leader_.Get());
  LOG_IF(INFO, replica->tier().HasRecords())
      << replica->name() << ": deletes its oldest records in the bucket (reason: " << reason << ")";
  co_return co_await Change(
      [retention](tier::TierWriter& writer) { return writer.Expire(retention); });
}

Future<TierChanges::Result> TierChanges::Upload(Offset end) {
  CO_ASSIGN_OR_RETURN(Object object, co_await ReadObject(Offset(pointer_.end()), end));
  co_return co_await Change([upload = std::move(object.upload)](tier::TierWriter& writer) mutable {
    return writer.Append(std::move(upload));
  });
}

Future<TierChanges::Result> TierChanges::Replace(Offset start, Offset end, bool is_backup) {
  CO_ASSIGN_OR_RETURN(const Replica* replica, leader_.Get());
  const Offset removed_below = replica->tombstones_removed_below();
  CO_ASSIGN_OR_RETURN(const int64_t generation,
                      co_await Change([start, is_backup](tier::TierWriter& writer) {
                        return Immediately(writer.BeginReplacement(start, is_backup));
                      }));
  if (generation != pointer_.generation()) co_return generation;
  for (Offset from = start; from < end;) {
    // The upload reads up to the current last stable offset. Otherwise it might never catch up with
    // compaction.
    CO_ASSIGN_OR_RETURN(replica, leader_.Get());
    CO_ASSIGN_OR_RETURN(Object object, co_await ReadObject(from, replica->last_stable_offset()));
    // A value may have been read before compaction removed it, and its tombstone afterwards.
    CO_ASSIGN_OR_RETURN(replica, leader_.Get());
    if (replica->tombstones_removed_below() > std::max(removed_below, from))
      co_return LogHasChanged();
    // Compaction may have removed values because of records after `end`. Without those, the new
    // backup would lack keys that the old one has.
    end = std::max(end, compacted_end_);
    from = object.end;
    const Result added =
        co_await Change([upload = std::move(object.upload)](tier::TierWriter& writer) mutable {
          return writer.AddToReplacement(std::move(upload));
        });
    CO_RETURN_IF_ERROR(added.status());
  }
  co_return co_await Change([](tier::TierWriter& writer) { return writer.FinishReplacement(); });
}

Future<absl::StatusOr<TierChanges::Object>> TierChanges::ReadObject(Offset from, Offset limit) {
  constexpr size_t kMaxAbortedPerObject = 100'000;
  CO_ASSIGN_OR_RETURN(const Replica* replica, leader_.Get());
  Object object{{}, from};
  // Compaction forgets aborted transactions, so they are listed before their batches are read.
  object.upload.aborted = replica->reader().AbortedIn(from, limit, kMaxAbortedPerObject);
  Buffer& batches = object.upload.batches;
  while (object.end < limit && batches.size() < object_bytes_) {
    CO_ASSIGN_OR_RETURN(
        log::LogRead read,
        co_await ReadBatches(object.end, std::min(kUploadReadBytes, object_bytes_ - batches.size()),
                             limit));
    if (read.batches.empty()) break;
    // Compaction may have merged empty batches across this offset.
    batches.Append(CutEmptyBatch(std::move(read.batches), object.end));
    object.end = read.next_offset;
  }
  if (batches.empty()) co_return LogHasChanged();
  CO_ASSIGN_OR_RETURN(replica, leader_.Get());
  compacted_end_ = std::min(replica->log().compaction().end, replica->reader().end());
  object.upload.producers = ProducersToProto(replica->log().producers().Below(object.end));
  co_return object;
}

Future<absl::StatusOr<log::LogRead>> TierChanges::ReadBatches(Offset from, size_t max_bytes,
                                                              Offset limit) {
  // The replica's own callbacks and tasks must have ended before the coroutine continues.
  std::optional<Future<bool>::Promise> ready;
  BatchSource source(leader_.replicas.reads(), [this, &ready] {
    leader_.executor.Post([promise = *ready] { promise.Set(true); });
  });
  for (;;) {
    CO_ASSIGN_OR_RETURN(const Replica* replica, leader_.Get());
    ready.emplace();
    CO_ASSIGN_OR_RETURN(auto read, source.Read(*replica, {"uploads"}, from, max_bytes, limit));
    if (read) co_return *std::move(read);
    co_await ready->future();
  }
}

}  // namespace conclave::broker
