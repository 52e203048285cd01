#include "common/data/record/batch_filter.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/mutex.h"
#include "common/data/record/batch_reader.h"
#include "common/data/record/compression.h"

namespace conclave {
namespace {

constexpr uint16_t kCodecBits = 0x07;
// The greatest value of max.message.bytes. A larger batch might not fit into a message.
constexpr size_t kMaxBatchBytes = kBatchHeaderBytes + kMaxCompactedRecordBytes;

constexpr size_t kLargeBytes = size_t{8} << 20;

// Writes `header` to the front of `bytes`, with the length and the CRC of these bytes.
Buffer FinishBatch(BatchHeader header, std::string bytes) {
  header.length = static_cast<int32_t>(bytes.size() - kBatchOverheadBytes);
  WriteBatchHeader(header, bytes.data());
  StoreBigEndian(ComputeBatchCrc(std::string_view(bytes)), bytes.data() + kBatchCrcAt);
  return Buffer(std::move(bytes));
}

// A batch may decompress to 256 MiB, and each shard compacts on a thread of its own. So only one
// thread at a time works on a large batch. It holds `turn` meanwhile.
absl::StatusOr<BatchReader> OpenInTurn(const Buffer& batch, std::optional<MutexLock>& turn) {
  static Mutex mutex;
  auto reader = BatchReader::Open(batch, kLargeBytes);
  if (ErrorCodeOf(reader.status()) != v1::MESSAGE_TOO_LARGE) return reader;
  turn.emplace(mutex);
  return BatchReader::Open(batch);
}

// Calls `visit` with each record and its encoded bytes.
template <class Visit>
absl::Status VisitEncoded(BatchReader reader, Visit visit) {
  reader.IgnoreExcessHeaders();
  for (RecordView record;;) {
    const std::string_view unread = reader.unread_bytes();
    const auto more = reader.Next(record);
    if (!more.ok() || !*more) return more.status();
    visit(record, unread.substr(0, unread.size() - reader.unread_bytes().size()));
  }
}

}  // namespace

absl::Status VisitRecords(const Buffer& batch,
                          const std::function<void(const RecordView&)>& visit) {
  std::optional<MutexLock> turn;
  ASSIGN_OR_RETURN(auto reader, OpenInTurn(batch, turn));
  return VisitEncoded(std::move(reader),
                      [&visit](const RecordView& record, std::string_view) { visit(record); });
}

absl::StatusOr<std::optional<Buffer>> FilterBatch(
    const Buffer& batch, const std::function<bool(const RecordView&)>& keep) {
  std::optional<MutexLock> turn;
  ASSIGN_OR_RETURN(auto reader, OpenInTurn(batch, turn));
  // The base offset and the base timestamp do not change, so the encoded records stay valid.
  std::string kept(kBatchHeaderBytes, '\0');
  if (turn) kept.reserve(kBatchHeaderBytes + reader.unpacked_bytes());
  int32_t count = 0;
  int64_t max_timestamp_ms = INT64_MIN;
  absl::Status status =
      VisitEncoded(std::move(reader), [&](const RecordView& record, std::string_view encoded) {
        if (!keep(record)) return;
        kept.append(encoded);
        ++count;
        max_timestamp_ms = std::max(max_timestamp_ms, record.timestamp_ms);
      });
  if (!status.ok()) return status;
  BatchHeader header = *ParseBatchHeader(batch, 0);
  if (count == header.count) return std::nullopt;
  if (count == 0) return EmptyBatch(header);
  header.count = count;
  header.max_timestamp_ms = max_timestamp_ms;
  if (header.compression() == Compression::kNone) return FinishBatch(header, std::move(kept));
  std::string packed(kBatchHeaderBytes, '\0');
  status =
      Compress(*header.compression(), std::string_view(kept).substr(kBatchHeaderBytes), packed);
  if (!status.ok()) return status;
  if (packed.size() <= kMaxBatchBytes) return FinishBatch(header, std::move(packed));
  header.attributes &= static_cast<uint16_t>(~kCodecBits);
  if (kept.size() <= kMaxBatchBytes) return FinishBatch(header, std::move(kept));
  return MakeError(v1::MESSAGE_TOO_LARGE, "the batch at offset ", header.base_offset.value(),
                   " would grow from ", batch.size(), " to ", packed.size(),
                   " bytes, because its producer compressed it better than the broker can. "
                   "Send the latest values of its keys again, in smaller batches");
}

absl::StatusOr<Buffer> RecompressBatch(const Buffer& batch, Compression codec,
                                       std::optional<int> level, size_t max_bytes) {
  // Without this limit, a small batch that expands enormously could keep the thread busy for many
  // seconds.
  auto opened = BatchReader::Open(batch, std::max(kLargeBytes, batch.size()));
  if (ErrorCodeOf(opened.status()) == v1::MESSAGE_TOO_LARGE) return batch;
  ASSIGN_OR_RETURN(const BatchReader reader, std::move(opened));
  std::string packed(kBatchHeaderBytes, '\0');
  RETURN_IF_ERROR(Compress(codec, reader.unread_bytes(), packed, level));
  if (packed.size() > max_bytes) {
    return MakeError(v1::MESSAGE_TOO_LARGE,
                     "with the topic's compression.type, the batch would have ", packed.size(),
                     " bytes, but max.message.bytes is ", max_bytes, ". Send smaller batches");
  }
  // The codec has reserved room for the worst case, and the log may keep the batch in memory.
  packed.shrink_to_fit();
  BatchHeader header = reader.header();
  header.attributes =
      static_cast<uint16_t>((header.attributes & ~kCodecBits) | static_cast<uint16_t>(codec));
  return FinishBatch(header, std::move(packed));
}

Buffer EmptyBatch(BatchHeader header) {
  header.attributes &= static_cast<uint16_t>(~kCodecBits);
  header.base_timestamp_ms = -1;
  header.count = 0;
  return FinishBatch(header, std::string(kBatchHeaderBytes, '\0'));
}

Buffer CutEmptyBatch(Buffer batches, Offset from) {
  auto header = ParseBatchHeader(batches, 0);
  if (!header || header->count > 0 || from <= header->base_offset || from > header->last_offset()) {
    return batches;
  }
  const auto size = static_cast<size_t>(header->size_bytes());
  header->last_offset_delta = static_cast<int32_t>(header->last_offset() - from);
  header->base_offset = from;
  Buffer cut = EmptyBatch(*header);
  cut.Append(batches.Sub(size, batches.size() - size));
  return cut;
}

}  // namespace conclave
