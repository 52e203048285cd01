#include "broker/server/fetch/partition_read.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "broker/server/fetch/buffer_batch_reader.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/batch_reader.h"
#include "common/data/record/record_conversion.h"

namespace conclave::broker {

namespace {

constexpr size_t kMostQuicklyDecodedBytes = size_t{64} << 10;

absl::Status TooLargeToDecode(const std::string& partition, const BatchHeader& header) {
  return MakeError(
      v1::MESSAGE_TOO_LARGE, partition, ": the batch at offsets ", header.base_offset.value(),
      " to ", header.last_offset().value(), " is larger than ", kMostDecodedBytes,
      " bytes when it is decompressed, and brokers do not decode larger ones. Fetch "
      "from offset ",
      header.base_offset.value(),
      " without `decode` and decompress the batch in the client, as the client library "
      "does, or continue at offset ",
      header.next_offset().value());
}

// Adds the records of `batches` from `position` on to `read`: at most `max_bytes`, but at least one
// record. Returns an error at a malformed batch; the result then ends after that batch. Returns an
// error, too, if the first batch is too large to decode; the result is then empty.
absl::Status Decode(const std::string& partition, const Buffer& batches, Offset position,
                    size_t max_bytes, PartitionRead& read) {
  ASSIGN_OR_RETURN(const auto run, CheckBatchRun(batches));
  for (const PlacedBatch& placed : run) {
    if (read.unpacked_bytes >= kMostDecodedBytes) break;
    const Buffer batch =
        batches.Sub(placed.position, static_cast<size_t>(placed.header.size_bytes()));
    const RecordLimits limits{max_bytes - std::min(max_bytes, read.bytes),
                              /*at_least_one=*/read.bytes == 0, kMostDecodedBytes};
    AppendedRecords appended = AppendRecordsWithin(limits, batch, position, read.records);
    read.unpacked_bytes += appended.unpacked_bytes;
    if (ErrorCodeOf(appended.status) == v1::MESSAGE_TOO_LARGE) {
      // Return the records before this batch. The next read starts with the batch and reports it.
      if (read.bytes > 0) break;
      return TooLargeToDecode(partition, placed.header);
    }
    // Count a batch without matching records as 1 byte, because it moves the position, too.
    read.bytes += std::max<size_t>(appended.bytes, 1);
    position = std::max(position, appended.next);
    read.next_offset = position;
    if (!appended.status.ok()) return appended.status;
    if (position < placed.header.next_offset()) break;
  }
  return absl::OkStatus();
}

// Returns true if compaction has removed all records from `offset` on from the first of `batches`,
// which has `header`. Returns false if the batch cannot be decoded; the client then judges it.
bool EndsBefore(Offset offset, const BatchHeader& header, const Buffer& batches) {
  if (header.base_offset + header.count > offset) return false;
  auto reader = BatchReader::Open(batches.Sub(0, static_cast<size_t>(header.size_bytes())),
                                  kMostDecodedBytes);
  if (!reader.ok()) return false;
  for (RecordView record;;) {
    const auto more = reader->Next(record);
    if (!more.ok() || !*more) return more.ok();
    if (record.offset >= offset) return false;
  }
}

}  // namespace

void PartitionRead::Append(PartitionRead next) {
  if (bytes == 0) {
    *this = std::move(next);
    return;
  }
  batches.Append(next.batches);
  for (v1::Record& record : next.records) records.Add(std::move(record));
  next_offset = next.next_offset;
  bytes += next.bytes;
  unpacked_bytes += next.unpacked_bytes;
  error = std::move(next.error);
  aborted.insert(aborted.end(), next.aborted.begin(), next.aborted.end());
  last_empty_batch = std::move(next.last_empty_batch);
}

PartitionRead KeepBatches(log::LogRead read) {
  PartitionRead kept;
  kept.next_offset = read.next_offset;
  kept.bytes = read.batches.size();
  kept.batches = std::move(read.batches);
  return kept;
}

PartitionRead BatchesForKafka(const log::LogRead& read, Offset from,
                              const log::AbortedTransactions& aborted) {
  PartitionRead kept;
  kept.next_offset = read.next_offset;
  BufferBatchReader unread(read.batches);
  for (size_t left = read.batches.size(); left > 0;) {
    // This run of batches with records ends at an empty batch, or at the end of the read.
    BufferBatchReader run = unread;
    size_t run_bytes = 0;
    while (left > 0) {
      const BatchHeader header = unread.SkipBatch();
      left -= static_cast<size_t>(header.size_bytes());
      if (header.count == 0 ||
          (header.base_offset < from && EndsBefore(from, header, read.batches))) {
        // Older versions of Sarama continue just after the base offset of an empty batch.
        if (left == 0)
          kept.last_empty_batch = CutEmptyBatch(log::AnonymousEmptyBatch(header), from);
        break;
      }
      run_bytes += static_cast<size_t>(header.size_bytes());
      if (const auto first = aborted.FirstOffsetOf(header))
        kept.aborted.emplace_back(header.producer_id, *first);
    }
    run.Read(run_bytes, [&](const Slice& slice, size_t at, size_t size) {
      kept.batches.Append(slice.Sub(at, size));
    });
  }
  kept.bytes = kept.batches.size();
  return kept;
}

PartitionRead DecodeBatches(const std::string& partition, const Buffer& batches, Offset position,
                            size_t max_bytes) {
  PartitionRead read;
  read.next_offset = position;
  read.error = Decode(partition, batches, position, max_bytes, read);
  return read;
}

bool IsQuickToDecode(const Buffer& batches) {
  if (batches.size() > kMostQuicklyDecodedBytes) return false;
  for (size_t at = 0; at < batches.size();) {
    const auto header = ParseBatchHeader(batches, at);
    if (!header || header->compression() != Compression::kNone) return false;
    at += static_cast<size_t>(header->size_bytes());
  }
  return true;
}

}  // namespace conclave::broker
