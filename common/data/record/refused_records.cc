#include "common/data/record/refused_records.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/batch_reader.h"
#include "common/data/record/record_view.h"

namespace conclave {
namespace {

// Limits the work and the size of the response. A producer splits a larger batch instead.
constexpr size_t kMaxInspectedBytes = size_t{4} << 20;

enum class Reason { kTooLarge, kNoKey, kNegativeTime, kTooNew, kTooOld };

bool IsTooLargeAlone(const RecordView& record, Compression codec, size_t max_bytes) {
  if (kBatchHeaderBytes + BatchBuilder::RecordBytesAtMost(record) <= max_bytes) return false;
  BatchBuilder builder(codec);
  builder.Add(record);
  const auto alone = builder.Finish();
  return alone.ok() && alone->size() > max_bytes;
}

// Returns why CheckProduced() would refuse a batch that has only this record.
std::optional<Reason> ReasonOf(const RecordView& record, Compression codec,
                               const ProduceLimits& limits) {
  if (IsTooLargeAlone(record, codec, limits.max_batch_bytes)) return Reason::kTooLarge;
  if (limits.requires_keys && !record.key) return Reason::kNoKey;
  if (limits.log_append_time || record.timestamp_ms == kNoTimestamp) return std::nullopt;
  if (record.timestamp_ms < 0) return Reason::kNegativeTime;
  const int64_t ahead = record.timestamp_ms - limits.now.unix_millis();
  if (limits.timestamp_after_max && ahead > limits.timestamp_after_max->milliseconds()) {
    return Reason::kTooNew;
  }
  if (limits.timestamp_before_max && -ahead > limits.timestamp_before_max->milliseconds()) {
    return Reason::kTooOld;
  }
  return std::nullopt;
}

absl::Status WrongTime(const char* side, const char* setting, Duration limit) {
  return MakeError(v1::INVALID_TIMESTAMP, "the record's timestamp is too far ", side,
                   " the broker's clock; ", setting, " is ", limit.milliseconds(),
                   ". Check the clocks, and that the timestamps are in milliseconds");
}

absl::Status ErrorOf(Reason reason, const ProduceLimits& limits) {
  switch (reason) {
    case Reason::kTooLarge:
      return MakeError(v1::MESSAGE_TOO_LARGE, "the record is too large; max.message.bytes is ",
                       limits.max_batch_bytes,
                       "; send smaller records, or raise the topic's limit ('conclave topic alter "
                       "TOPIC --set max.message.bytes=N')");
    case Reason::kNoKey:
      return MakeError(v1::INVALID_RECORD, "topic \"", std::string(limits.topic),
                       "\" is compacted, but the record has no key. Give every record "
                       "a key, or use a topic with cleanup.policy=delete");
    case Reason::kTooNew:
      return WrongTime("ahead of", "message.timestamp.after.max.ms", *limits.timestamp_after_max);
    case Reason::kTooOld:
      return WrongTime("behind", "message.timestamp.before.max.ms", *limits.timestamp_before_max);
    case Reason::kNegativeTime:
      break;
  }
  return MakeError(
      v1::INVALID_TIMESTAMP,
      "the record's timestamp is negative; timestamps are milliseconds since 1970, or -1 for none");
}

// Returns a reader of the refused `batch`, unless `error` certainly concerns all its records.
std::optional<BatchReader> OpenIfRecordsMayDiffer(const Buffer& batch, const absl::Status& error) {
  const v1::ErrorCode code = ErrorCodeOf(error);
  if (code != v1::MESSAGE_TOO_LARGE && code != v1::INVALID_RECORD &&
      code != v1::INVALID_TIMESTAMP) {
    return std::nullopt;
  }
  if (batch.size() > kMaxInspectedBytes || !CheckBatch(batch).ok()) return std::nullopt;
  auto reader = BatchReader::Open(batch, kMaxInspectedBytes);
  if (!reader.ok() || reader->header().count < 2) return std::nullopt;
  if (reader->header().is_control()) return std::nullopt;
  return *std::move(reader);
}

}  // namespace

void AddRefusedRecords(const Buffer& batch, const ProduceLimits& limits, const absl::Status& error,
                       v1::ProducePartitionResult& result) {
  auto reader = OpenIfRecordsMayDiffer(batch, error);
  if (!reader) return;
  std::map<Reason, std::vector<int32_t>> refused;
  RecordView record;
  for (int32_t index = 0; index < reader->header().count; ++index) {
    if (!reader->Next(record).value_or(false)) return;
    if (const auto reason = ReasonOf(record, *reader->header().compression(), limits)) {
      refused[*reason].push_back(index);
    }
  }
  for (const auto& [reason, indexes] : refused) {
    v1::RefusedRecords& records = *result.add_refused_records();
    *records.mutable_error() = ErrorFromStatus(ErrorOf(reason, limits));
    records.mutable_indexes()->Add(indexes.begin(), indexes.end());
  }
}

std::vector<Buffer> AcceptableBatches(const Buffer& batch, size_t max_batch_bytes,
                                      const absl::Status& error,
                                      const v1::ProducePartitionResult& result) {
  if (result.refused_records().empty() && ErrorCodeOf(error) != v1::MESSAGE_TOO_LARGE) return {};
  auto reader = OpenIfRecordsMayDiffer(batch, error);
  if (!reader || reader->header().has_producer()) return {};
  std::set<int32_t> refused;
  for (const v1::RefusedRecords& records : result.refused_records()) {
    refused.insert(records.indexes().begin(), records.indexes().end());
  }
  std::vector<Buffer> batches;
  std::optional<BatchBuilder> builder;
  size_t bytes = 0;
  const auto finish = [&] {
    auto finished = builder->Finish();
    builder.reset();
    if (finished.ok()) batches.push_back(*std::move(finished));
    return finished.ok();
  };
  RecordView record;
  for (int32_t index = 0; index < reader->header().count; ++index) {
    if (!reader->Next(record).value_or(false)) return {};
    if (refused.contains(index)) continue;
    const size_t record_bytes = BatchBuilder::RecordBytesAtMost(record);
    if (builder && bytes + record_bytes > max_batch_bytes && !finish()) return {};
    if (!builder) {
      builder.emplace(*reader->header().compression());
      bytes = kBatchHeaderBytes;
    }
    builder->Add(record);
    bytes += record_bytes;
  }
  if (builder && !finish()) return {};
  return batches;
}

}  // namespace conclave
