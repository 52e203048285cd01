#include "broker/server/bucket/tier_reads.h"

#include <algorithm>

#include "absl/status/status.h"
#include "broker/bucket/cut_commits.h"
#include "broker/bucket/manifest.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/task_host.h"
#include "common/base/types/time.h"
#include "common/data/metadata/bucket_state.h"
#include "common/data/record/batch_header.h"
#include "conclave/internal/tier_records.pb.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::broker {
namespace {

absl::Status AsReadError(const absl::Status& status) {
  return MakeError(
      v1::STORAGE_ERROR,
      "the records are in the bucket, and the broker cannot read them now: ", status.message());
}

Future<bucket::TierReader::Found> Search(const bucket::TierReader reader, Offset start,
                                         v1::ListOffsetsPartition asked) {
  if (asked.spec() == v1::OFFSET_SPEC_MAX_TIMESTAMP) co_return co_await reader.FindMaxTimestamp();
  if (asked.spec() != v1::OFFSET_SPEC_BATCH)
    co_return co_await reader.FindTimestamp(asked.timestamp_ms());
  CO_ASSIGN_OR_RETURN(
      const bucket::TierRead found,
      co_await reader.Read(std::max(start, Offset(asked.offset())), /*max_bytes=*/1));
  co_return StartOfFirstBatch(found.read.batches);
}

Future<absl::StatusOr<bucket::TierRead>> ReadWith(const bucket::TierReader reader, Offset from,
                                                  size_t max_bytes) {
  co_return co_await reader.Read(from, max_bytes);
}

Future<absl::StatusOr<v1::TierRoot>> CopyOfRoot(const bucket::Manifest manifest) {
  CO_ASSIGN_OR_RETURN(const auto root, co_await manifest.Root());
  co_return *root;
}

template <class Result>
Future<Result> NoteIfDamaged(BucketService::Opened& opened, PartitionId id, Future<Result> read) {
  Result result = co_await read;
  if (!result.ok()) co_await opened.writers.NoteFailedRead(id, result.status());
  co_return result;
}

}  // namespace

Future<absl::StatusOr<bucket::TierRead>> ReadTier(BucketService& bucket, Executor& caller,
                                                  uint64_t bucket_id, PartitionId id,
                                                  v1::TierPointer pointer, Offset from,
                                                  size_t max_bytes) {
  auto read = co_await bucket.Read<absl::StatusOr<bucket::TierRead>>(
      caller, bucket_id, ToTierRecord(id, pointer),
      [id, pointer, from, max_bytes](BucketService::Opened& opened) {
        return NoteIfDamaged(
            opened, id,
            ReadWith(bucket::TierReader({opened.session->read_cache(), id, pointer}), from,
                     max_bytes));
      });
  if (read.ok()) co_return read;
  // Kafka's Java consumer fetches again at once after an error.
  co_await Delay(caller, Duration::Milliseconds(50));
  co_return AsReadError(read.status());
}

Future<bucket::TierReader::Found> SearchTier(BucketService& bucket, Executor& caller,
                                             uint64_t bucket_id, PartitionId id,
                                             v1::TierPointer pointer,
                                             v1::ListOffsetsPartition asked) {
  auto found = co_await bucket.Read<bucket::TierReader::Found>(
      caller, bucket_id, ToTierRecord(id, pointer),
      [id, pointer, asked](BucketService::Opened& opened) {
        return NoteIfDamaged(opened, id,
                             Search(bucket::TierReader({opened.session->read_cache(), id, pointer}),
                                    Offset(pointer.log_start()), asked));
      });
  if (!found.ok()) co_return AsReadError(found.status());
  co_return found;
}

Future<absl::StatusOr<v1::TierRoot>> ReadTierRoot(BucketService& bucket, Executor& caller,
                                                  uint64_t bucket_id, PartitionId id,
                                                  v1::TierPointer pointer) {
  auto found = co_await bucket.Read<absl::StatusOr<v1::TierRoot>>(
      caller, bucket_id, ToTierRecord(id, pointer), [id, pointer](BucketService::Opened& opened) {
        return CopyOfRoot(bucket::Manifest(opened.session->read_cache(), id, pointer));
      });
  if (!found.ok()) co_return AsReadError(found.status());
  co_return found;
}

Future<absl::StatusOr<std::set<ProducerId>>> ReadCutCommits(BucketService& bucket, Executor& caller,
                                                            uint64_t bucket_id, PartitionId id,
                                                            v1::TierPointer pointer, Offset from) {
  auto found = co_await bucket.Read<absl::StatusOr<std::set<ProducerId>>>(
      caller, bucket_id, ToTierRecord(id, pointer),
      [id, pointer, from](BucketService::Opened& opened) {
        return bucket::FindCutCommits(opened.session->reads(),
                                      {opened.session->read_cache(), id, pointer}, from);
      });
  if (!found.ok()) co_return AsReadError(found.status());
  co_return found;
}

std::optional<log::TimestampedOffset> StartOfFirstBatch(const Buffer& batches) {
  const auto header = ParseBatchHeader(batches, 0);
  if (!header) return std::nullopt;
  // A batch that compaction has emptied keeps only its greatest timestamp.
  const bool has_first = header->count > 0 && !header->is_log_append_time();
  return log::TimestampedOffset{header->base_offset,
                                has_first ? header->base_timestamp_ms : header->max_timestamp_ms,
                                header->leader_epoch};
}

}  // namespace conclave::broker
