#include "broker/server/bucket/upload/tier_updater.h"

#include <algorithm>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "broker/log/log_reader.h"
#include "broker/partition/replica/remembered_producers.h"
#include "broker/partition/replica/replica.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/data/metadata/restored_end.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/batch_header.h"
#include "conclave/v1/errors.pb.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

constexpr size_t kUploadReadBytes = size_t{4} << 20;

absl::Status LogHasChanged() {
  return MakeError(v1::NOT_READY, "the log has changed during its upload");
}

Future<absl::Status> Immediately(absl::Status status) { co_return status; }

Future<absl::Status> SalvageUpTo(bucket::TierWriter& writer, std::shared_ptr<Offset> end) {
  CO_ASSIGN_OR_RETURN(*end, co_await writer.Salvage(*end));
  co_return absl::OkStatus();
}

bool HasRemovedRecords(const Buffer& batches) {
  for (size_t position = 0; position < batches.size();) {
    const BatchHeader header = ParseBatchHeader(batches, position).value();
    if (header.count < header.next_offset() - header.base_offset) return true;
    position += static_cast<size_t>(header.size_bytes());
  }
  return false;
}

}  // namespace

Future<TierUpdater::Result> TierUpdater::Change(TierWriterRegistry::Work work) {
  return context_.Call<Result>([id = context_.leadership->id(), authority = context_.authority,
                                generation = pointer_.generation(),
                                work = std::move(work)](TierWriterRegistry& writers) mutable {
    return writers.Change(id, authority, generation, std::move(work));
  });
}

Future<TierUpdater::Result> TierUpdater::Adopt(bool may_lack_root) {
  return context_.Call<Result>([id = context_.leadership->id(), authority = context_.authority,
                                may_lack_root](TierWriterRegistry& writers) {
    // No tier has the generation -1, so the registry only prepares the writer.
    return writers.Change(id, authority, /*generation=*/-1, nullptr, may_lack_root);
  });
}

Future<TierUpdater::Result> TierUpdater::Confirm() {
  return context_.Call<Result>([id = context_.leadership->id(),
                                authority = context_.authority](TierWriterRegistry& writers) {
    return writers.Confirm(id, authority);
  });
}

Future<TierUpdater::Result> TierUpdater::Run(TierStep step, LocalLogState log) {
  using enum TierStep::Kind;
  CHECK(step.kind != kNothing);
  if (step.kind == kUpload) return Upload(log.stable);
  if (step.kind == kExpire) return Expire(step.retention, step.reason);
  if (step.kind == kRebuild) return Rebuild(log);
  if (step.kind == kLeave)
    return Change([](bucket::TierWriter& writer) { return writer.TurnIntoBackup(); });
  const Offset start = std::max(log.local_start, Offset(pointer_.log_start()));
  return Replace(start, step.kind == kDropBackup ? start : log.stable,
                 /*is_backup=*/step.kind == kReplaceBackup);
}

Future<TierUpdater::Result> TierUpdater::Expire(bucket::Retention retention,
                                                DeletionReason reason) {
  CO_ASSIGN_OR_RETURN(const Replica* const replica, context_.leadership->Get());
  bucket::Retention visible = retention;
  visible.forgets_before.reset();
  LOG_IF(INFO, replica->metadata().tier.HasRecords() && visible.IsDue(pointer_))
      << replica->name() << ": deletes its oldest records in the bucket (reason: " << reason << ")";
  co_return co_await Change(
      [retention](bucket::TierWriter& writer) { return writer.Expire(retention); });
}

Future<TierUpdater::Result> TierUpdater::Upload(Offset end) {
  CO_ASSIGN_OR_RETURN(Object object, co_await ReadObject(Offset(pointer_.end()), end));
  // Compaction has removed values of this object because of later records. A cut would take those
  // values for uploaded, so the backup must get their successors in the same commit.
  if (pointer_.is_backup() && object.end < std::min(compacted_end_, end)) {
    object = {};
    CO_ASSIGN_OR_RETURN(const Replica* const replica, context_.leadership->Get());
    co_return co_await Replace(
        std::max(replica->reader().local_start(), Offset(pointer_.log_start())), end,
        /*is_backup=*/true);
  }
  co_return co_await Change(
      [upload = std::move(object.upload)](bucket::TierWriter& writer) mutable {
        return writer.Append(std::move(upload));
      });
}

Future<TierUpdater::Result> TierUpdater::Replace(Offset start, Offset end, bool is_backup) {
  CO_ASSIGN_OR_RETURN(const Replica* replica, context_.leadership->Get());
  has_replaced_ = true;
  const Offset clean_end = replica->log().compaction().clean_end;
  const Offset removed_below = replica->reader().tombstones_removed_below();
  CO_ASSIGN_OR_RETURN(const int64_t generation, co_await Change([=](bucket::TierWriter& writer) {
                        return Immediately(writer.BeginReplacement(start, is_backup, clean_end));
                      }));
  if (generation != pointer_.generation()) co_return generation;
  for (Offset from = start; from < end;) {
    // The upload reads up to the current last stable offset. Otherwise it might never catch up with
    // compaction.
    CO_ASSIGN_OR_RETURN(replica, context_.leadership->Get());
    CO_ASSIGN_OR_RETURN(Object object, co_await ReadObject(from, replica->last_stable_offset()));
    // A value may have been read before compaction removed it, and its tombstone afterwards.
    CO_ASSIGN_OR_RETURN(replica, context_.leadership->Get());
    if (replica->reader().tombstones_removed_below() > std::max(removed_below, from))
      co_return LogHasChanged();
    // Compaction may have removed values because of records after `end`. Without those, the new
    // backup would lack keys that the old one has.
    end = std::max(end, compacted_end_);
    from = object.end;
    CO_RETURN_IF_ERROR((co_await AddToReplacement(std::move(object.upload))).status());
  }
  co_return co_await Change([](bucket::TierWriter& writer) { return writer.FinishReplacement(); });
}

Future<TierUpdater::Result> TierUpdater::Rebuild(LocalLogState log) {
  const Offset end(pointer_.end());
  const Offset start = std::max(Offset(pointer_.log_start()), log.requested_start);
  CO_ASSIGN_OR_RETURN(const Replica* const replica, context_.leadership->Get());
  LOG(WARNING) << replica->name() << ": rebuilds its manifest in the bucket for the offsets "
               << start << " to " << end;
  const auto from = std::make_shared<Offset>(start);
  CO_ASSIGN_OR_RETURN(const int64_t generation, co_await Change([=](bucket::TierWriter& writer) {
                        writer.BeginRebuild(start);
                        return Immediately(absl::OkStatus());
                      }));
  if (generation != pointer_.generation()) co_return generation;
  while (*from < end) {
    // Local retention goes on meanwhile.
    CO_ASSIGN_OR_RETURN(const Replica* const current, context_.leadership->Get());
    if (*from < current->reader().local_start()) {
      *from = std::min(current->reader().local_start(), end);
      const Result salvaged =
          co_await Change([=](bucket::TierWriter& writer) { return SalvageUpTo(writer, from); });
      CO_RETURN_IF_ERROR(salvaged.status());
      continue;
    }
    CO_ASSIGN_OR_RETURN(Object object, co_await ReadObject(*from, end));
    *from = object.end;
    CO_RETURN_IF_ERROR((co_await AddToReplacement(std::move(object.upload))).status());
  }
  co_return co_await Change([](bucket::TierWriter& writer) { return writer.FinishReplacement(); });
}

Future<TierUpdater::Result> TierUpdater::AddToReplacement(bucket::TierWriter::Upload upload) {
  return Change([upload = std::move(upload)](bucket::TierWriter& writer) mutable {
    return writer.AddToReplacement(std::move(upload));
  });
}

Future<absl::StatusOr<TierUpdater::Object>> TierUpdater::ReadObject(Offset from, Offset limit) {
  constexpr size_t kMaxAbortedPerObject = 100'000;
  CO_ASSIGN_OR_RETURN(const Replica* replica, context_.leadership->Get());
  CHECK_LE(limit, replica->high_watermark()) << "only committed records may be uploaded";
  Object object{{}, from};
  // Compaction forgets aborted transactions, so they are listed before their batches are read.
  object.upload.aborted = replica->reader().AbortedIn(from, limit, kMaxAbortedPerObject);
  Buffer& batches = object.upload.batches;
  while (object.end < limit && batches.size() < object_bytes_) {
    CO_ASSIGN_OR_RETURN(log::LogRead read,
                        co_await context_.leadership->ReadFromDisk(
                            {"uploads"}, object.end,
                            std::min(kUploadReadBytes, object_bytes_ - batches.size()), limit));
    if (read.batches.empty()) break;
    // Compaction may have merged empty batches across this offset.
    batches.Append(CutEmptyBatch(std::move(read.batches), object.end));
    object.end = read.next_offset;
  }
  if (batches.empty()) co_return LogHasChanged();
  CO_ASSIGN_OR_RETURN(replica, context_.leadership->Get());
  compacted_end_ = std::min(replica->log().compaction().end, replica->reader().end());
  // This replica may have copied a log that an earlier leader had compacted up to its end.
  if (HasRemovedRecords(batches)) {
    const Offset inherited = replica->reader().EndOfEpoch(context_.leadership->epoch() - 1).end;
    compacted_end_ = std::max(compacted_end_, std::min(inherited, replica->last_stable_offset()));
  }
  object.upload.producers = ProducersToProto(replica->log().producers().Below(object.end));
  co_return object;
}

}  // namespace conclave::broker
