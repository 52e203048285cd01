#include "broker/server/share/share_read_result.h"

#include <algorithm>

#include "broker/server/fetch/buffer_batch_reader.h"
#include "broker/server/fetch/partition_read.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_conversion.h"
#include "common/data/record/record_view.h"

namespace conclave::broker {

namespace {

// Decodes a part of a batch that exceeds kMostDecodedBytes. The part is large, because each call
// decompresses the whole batch. A first record above that limit is an error, and `next` follows it.
AppendedRecords DecodeLargeBatch(const Buffer& batch, share::OffsetRange offsets,
                                 google::protobuf::RepeatedPtrField<v1::Record>& out) {
  AppendedRecords decoded{offsets.end, /*bytes=*/0, kMostDecodedBytes, absl::OkStatus()};
  const absl::Status read = VisitRecords(batch, [&](const RecordView& record) {
    if (record.offset < offsets.begin || record.offset >= decoded.next) return;
    const size_t bytes =
        BatchBuilder::RecordBytesAtMost(record) + (1 + record.headers.size()) * kRecordWeight;
    if (record.offset > offsets.begin && decoded.bytes + bytes > kMostDecodedBytes / 8) {
      decoded.next = record.offset;
    } else if (bytes > kMostDecodedBytes) {
      decoded.next = record.offset + 1;
      decoded.status =
          MakeError(v1::MESSAGE_TOO_LARGE, "the record has more than 32 MiB after decompression");
    } else {
      decoded.bytes += bytes;
      FillRecord(record, *out.Add());
    }
  });
  // Only the part that reaches a malformed record reports it.
  if (decoded.next == offsets.end) decoded.status.Update(read);
  return decoded;
}

}  // namespace

ShareReadResult ShareReadResult::OfBatches(const Buffer& batches) {
  ShareReadResult run;
  for (BufferBatchReader unread(batches); run.bytes_ < batches.size();) {
    const BatchHeader header = BufferBatchReader(unread).SkipBatch();
    Buffer& batch = run.batches_.emplace_back();
    unread.Read(
        static_cast<size_t>(header.size_bytes()),
        [&](const Slice& slice, size_t at, size_t size) { batch.Append(slice.Sub(at, size)); });
    run.parts_.push_back({{header.base_offset, header.next_offset()},
                          header.leader_epoch,
                          header.count > 0 && !header.is_control()});
    run.bytes_ += batch.size();
  }
  return run;
}

absl::StatusOr<ShareReadResult> ShareReadResult::OfRecords(const Buffer& batches, Offset from,
                                                           size_t max_bytes) {
  const ShareReadResult stored = OfBatches(batches);
  ShareReadResult run;
  size_t unpacked_bytes = 0;
  for (size_t i = 0; i < stored.parts_.size() && unpacked_bytes < kMostDecodedBytes; ++i) {
    const share::LogBatch& batch = stored.parts_[i];
    RETURN_IF_ERROR(CheckBatch(stored.batches_[i]).status());
    int next_record = run.records_.size();
    AppendedRecords decoded = AppendRecordsWithin(
        {max_bytes - std::min(max_bytes, run.bytes_), run.records_.empty(), kMostDecodedBytes},
        stored.batches_[i], from, run.records_);
    if (ErrorCodeOf(decoded.status) == v1::MESSAGE_TOO_LARGE && run.parts_.empty())
      decoded = DecodeLargeBatch(stored.batches_[i], {from, batch.offsets.end}, run.records_);
    if (IsRetriable(decoded.status)) return decoded.status;
    run.bytes_ += decoded.bytes;
    unpacked_bytes += decoded.unpacked_bytes;
    for (; next_record < run.records_.size(); ++next_record) {
      const Offset offset(run.records_[next_record].offset());
      run.AddPart({{from, offset}, batch.epoch, /*is_deliverable=*/false});
      from = offset + 1;
      run.AddPart({{offset, from}, batch.epoch});
    }
    if (!decoded.status.ok()) {
      // Records that cannot be decoded get a run of their own.
      if (!run.parts_.empty()) break;
      run.decode_error_ = decoded.status;
      run.AddPart({{from, decoded.next > from ? decoded.next : batch.offsets.end},
                   batch.epoch,
                   batch.is_deliverable});
      break;
    }
    run.AddPart({{from, decoded.next}, batch.epoch, /*is_deliverable=*/false});
    from = decoded.next;
    if (from < batch.offsets.end) break;
  }
  return run;
}

void ShareReadResult::AddPart(const share::LogBatch& part) {
  if (part.offsets.empty()) return;
  if (parts_.empty() || parts_.back().epoch != part.epoch ||
      parts_.back().is_deliverable != part.is_deliverable)
    return parts_.push_back(part);
  parts_.back().offsets.end = part.offsets.end;
}

size_t ShareReadResult::IndexOf(Offset offset) const {
  const auto found = std::ranges::partition_point(
      parts_, [&](const auto& part) { return part.offsets.end <= offset; });
  return static_cast<size_t>(found - parts_.begin());
}

std::span<const share::LogBatch> ShareReadResult::From(Offset from, int64_t max_bytes,
                                                       bool at_least_one) const {
  const size_t first = IndexOf(from);
  if (batches_.empty() || max_bytes >= static_cast<int64_t>(bytes_))
    return std::span(parts_).subspan(first);
  size_t end = first;
  for (; end < parts_.size(); ++end) {
    max_bytes -= static_cast<int64_t>(batches_[end].size());
    if (max_bytes < 0 && (end > first || !at_least_one)) break;
  }
  return std::span(parts_).subspan(first, end - first);
}

Buffer ShareReadResult::BatchesOf(std::span<const share::Delivery> acquired) const {
  Buffer batches;
  size_t next = 0;
  for (const share::Delivery& delivery : acquired) {
    next = std::max(next, IndexOf(delivery.offsets.begin));
    for (; next < batches_.size() && parts_[next].offsets.begin < delivery.offsets.end; ++next)
      batches.Append(batches_[next]);
  }
  return batches;
}

std::vector<const v1::Record*> ShareReadResult::RecordsOf(share::OffsetRange offsets) const {
  auto record = std::partition_point(records_.begin(), records_.end(), [&](const v1::Record& each) {
    return Offset(each.offset()) < offsets.begin;
  });
  std::vector<const v1::Record*> found;
  for (; record != records_.end() && Offset(record->offset()) < offsets.end; ++record)
    found.push_back(&*record);
  return found;
}

}  // namespace conclave::broker
