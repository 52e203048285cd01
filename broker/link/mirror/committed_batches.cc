#include "broker/link/mirror/committed_batches.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/link/source/source_metadata.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_view.h"

namespace conclave::link {
namespace {

// A larger batch would not fit into the messages to followers and consumers.
constexpr int64_t kMaxCopiedBatchBytes = int64_t{32} << 20;

// Returns nullopt if no whole batch begins at this position.
absl::StatusOr<std::optional<ProducedBatch>> BatchAt(const Buffer& bytes, size_t position,
                                                     Offset expected) {
  // All formats have the offset, the length and the magic byte at the same positions.
  const size_t rest = bytes.size() - position;
  if (rest < kBatchCrcAt) return std::nullopt;
  const std::string front = bytes.Sub(position, kBatchCrcAt).ToString();
  if (front.back() == 0 || front.back() == 1) {
    return MakeError(v1::INVALID_CONFIG, "offset ", expected.value(), " has the message format v",
                     int{front.back()},
                     " from before Kafka 0.11, which a link cannot copy. Delete the old records at "
                     "the source, or copy this topic with MirrorMaker");
  }
  const int64_t size =
      int64_t{LoadBigEndian<int32_t>(front.data() + 8)} + int64_t{kBatchOverheadBytes};
  if (size < 0 || size > kMaxCopiedBatchBytes) {
    return MakeError(
        v1::MESSAGE_TOO_LARGE, "the batch at offset ", expected.value(), " has ", size,
        " bytes, but Conclave stores at most 32 MiB. Copy this topic with MirrorMaker");
  }
  if (static_cast<size_t>(size) > rest) return std::nullopt;
  Buffer batch = bytes.Sub(position, static_cast<size_t>(size));
  const absl::StatusOr<BatchHeader> header = CheckBatch(batch);
  const absl::Status valid = header.ok() ? CheckCodec(*header) : header.status();
  if (!valid.ok())
    return InvalidAnswer(absl::StrCat("at offset ", expected.value(), ", ", valid.message()));
  if (header->next_offset() <= expected || (position > 0 && header->base_offset < expected) ||
      header->next_offset() > Offset(kMaxSourceOffset))
    return InvalidAnswer(absl::StrCat("a batch has offset ", header->base_offset.value(),
                                      " instead of ", expected.value()));
  return ProducedBatch{std::move(batch), *header};
}

void AddEmptyBatches(Offset from, Offset to, std::vector<ProducedBatch>& batches) {
  while (from < to) {
    BatchHeader header;
    header.base_offset = from;
    header.last_offset_delta = static_cast<int32_t>(std::min<int64_t>(to - from, INT32_MAX) - 1);
    header.max_timestamp_ms = kNoTimestamp;
    const Buffer bytes = EmptyBatch(header);
    batches.push_back({bytes, *ParseBatchHeader(bytes, 0)});
    from = header.next_offset();
  }
}

absl::Status FillGap(Offset from, Offset to, const v1::LinkRewind& rewind,
                     std::vector<ProducedBatch>& batches) {
  for (const std::string& marker : rewind.markers()) {
    if (from >= to || marker.size() < kBatchHeaderBytes) break;
    const Offset offset = ParseBatchHeader(marker).base_offset;
    if (offset < from || offset >= to) continue;
    const Buffer bytes{std::string(marker)};
    ASSIGN_OR_RETURN(const BatchHeader header, CheckBatch(bytes));
    AddEmptyBatches(from, offset, batches);
    batches.push_back({bytes, header});
    from = header.next_offset();
  }
  AddEmptyBatches(from, to, batches);
  return absl::OkStatus();
}

ProducedBatch WithoutProducer(const ProducedBatch& batch) {
  BatchHeader header = batch.header;
  header.attributes &= static_cast<uint16_t>(~kTransactionalAttribute);
  header.producer_id = ProducerId(-1);
  header.producer_epoch = ProducerEpoch(-1);
  header.base_sequence = -1;
  header.max_timestamp_ms = std::max(header.max_timestamp_ms, kNoTimestamp);
  return header == batch.header ? batch : WithHeader(batch.bytes, header);
}

}  // namespace

absl::StatusOr<BatchRange> CommittedBatches(const FetchedRecords& fetched, Offset from) {
  BatchRange range{{}, from};
  auto next_aborted = fetched.aborted.begin();
  std::set<int64_t> aborting;
  for (size_t position = 0;;) {
    auto batch = BatchAt(fetched.batches, position, range.end);
    if (!batch.ok() && position == 0) return batch.status();
    if (!batch.ok() || !*batch) return range;
    const BatchHeader header = (*batch)->header;
    // The CRC does not cover the base offset. Kafka reads the last stable offset before the
    // records, so the next fetch accepts a correct batch.
    if (header.base_offset >= std::min(fetched.bounds.end, fetched.bounds.stable_end)) return range;
    position += (*batch)->bytes.size();
    for (; next_aborted != fetched.aborted.end() &&
           next_aborted->first <= header.last_offset().value();
         ++next_aborted)
      aborting.insert(next_aborted->second);
    range.has_gaps = range.has_gaps || header.base_offset > range.end ||
                     header.count <= header.last_offset_delta;
    range.end = header.next_offset();
    if (header.is_control()) {
      aborting.erase(header.producer_id.value());
    } else if (header.count > 0 &&
               !(header.is_transactional() && aborting.contains(header.producer_id.value()))) {
      range.batches.push_back(**std::move(batch));
    }
  }
}

absl::StatusOr<std::vector<ProducedBatch>> BatchesToAppend(const BatchRange& range, Offset log_end,
                                                           Offset source_start,
                                                           const v1::LinkRewind& rewind) {
  std::vector<ProducedBatch> batches;
  for (ProducedBatch batch : range.batches) {
    if (batch.header.base_offset < log_end) {
      return MakeError(v1::LOG_TRUNCATED, "the copy ends at offset ", log_end.value(),
                       ", in the middle of a batch of the source");
    }
    if (batch.header.base_offset < source_start) {
      ASSIGN_OR_RETURN(const auto kept, FilterBatch(batch.bytes, [&](const RecordView& record) {
                         return record.offset >= source_start;
                       }));
      if (kept) batch = {*kept, *ParseBatchHeader(*kept, 0)};
    }
    RETURN_IF_ERROR(FillGap(log_end, batch.header.base_offset, rewind, batches));
    batch = WithoutProducer(batch);
    // The log keeps recent batches in memory, and a slice would keep the whole answer there.
    batches.push_back({Buffer(batch.bytes.ToString()), batch.header});
    log_end = batch.header.next_offset();
  }
  RETURN_IF_ERROR(FillGap(log_end, range.end, rewind, batches));
  return batches;
}

}  // namespace conclave::link
