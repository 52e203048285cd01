#include "broker/bucket/format/records_object.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/bucket/format/sealed_message.h"
#include "broker/log/changes/segment_ages.h"
#include "common/base/bytes/crc32c.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"

namespace conclave::bucket {
namespace {

// An index that describes a larger chunk is damaged, because no batch comes near this size.
constexpr uint64_t kMaxChunkBytes = uint64_t{128} << 20;

uint32_t ChecksumOf(const Buffer& bytes) {
  uint32_t crc = Crc32c("");
  for (const Slice& slice : bytes.slices()) crc = ExtendCrc32c(crc, slice.view());
  return crc;
}

absl::StatusOr<std::vector<PlacedBatch>> CheckConsecutive(const Buffer& batches) {
  ASSIGN_OR_RETURN(std::vector<PlacedBatch> placed, CheckBatchRun(batches));
  if (placed.empty())
    return MakeError(v1::CORRUPT_MESSAGE, "an upload must have at least one batch");
  for (size_t i = 1; i < placed.size(); ++i) {
    const Offset expected = placed[i - 1].header.next_offset();
    if (placed[i].header.base_offset != expected)
      return MakeError(v1::CORRUPT_MESSAGE, "the batch at offset ", expected.value(),
                       " is missing");
  }
  return placed;
}

size_t EndPositionOf(const PlacedBatch& batch) {
  return batch.position + static_cast<size_t>(batch.header.size_bytes());
}

size_t CountForChunk(std::span<const PlacedBatch> placed, size_t chunk_bytes) {
  size_t count = 1;
  while (count < placed.size() && EndPositionOf(placed[count]) - placed[0].position <= chunk_bytes)
    ++count;
  return count;
}

v1::TierChunk DescribeChunk(const Buffer& batches, std::span<const PlacedBatch> placed,
                            const log::AbortedTransactions& aborted) {
  v1::TierChunk chunk;
  chunk.set_first_offset(placed.front().header.base_offset.value());
  chunk.set_end_offset(placed.back().header.next_offset().value());
  chunk.set_position(placed.front().position);
  chunk.set_size(EndPositionOf(placed.back()) - placed.front().position);
  chunk.set_crc32c(ChecksumOf(batches.Sub(chunk.position(), chunk.size())));
  chunk.set_max_timestamp_ms(kNoTimestamp);
  // The keys are the producer and the first offset of a transaction.
  std::map<std::pair<ProducerId, Offset>, Offset> ends;
  for (const auto& [position, header] : placed) {
    if (!header.is_control())
      chunk.set_max_timestamp_ms(std::max(chunk.max_timestamp_ms(), header.max_timestamp_ms));
    if (const std::optional<Offset> first = aborted.FirstOffsetOf(header)) {
      ends[{header.producer_id, *first}] =
          header.is_control() ? header.base_offset : header.next_offset();
    }
  }
  for (const auto& [key, end] : ends) {
    v1::TierAbortedTransaction& transaction = *chunk.add_aborted();
    transaction.set_producer_id(key.first.value());
    transaction.set_first_offset(key.second.value());
    transaction.set_end_offset(end.value());
  }
  return chunk;
}

void AddEpoch(const BatchHeader& header, RecordsObject& object) {
  if (!object.epochs.empty() && object.epochs.back().epoch() >= header.leader_epoch.value()) return;
  object.epochs.emplace_back().set_epoch(header.leader_epoch.value());
  object.epochs.back().set_start(header.base_offset.value());
}

void AddTransaction(const BatchHeader& header, const log::AbortedTransactions& aborted,
                    RecordsObject& object) {
  if (header.is_control()) {
    object.ended_transactions.insert(header.producer_id);
    object.cut_transactions.erase(header.producer_id);
  } else if (header.is_transactional() && !object.cut_transactions.contains(header.producer_id)) {
    v1::TierCutTransaction& transaction = object.cut_transactions[header.producer_id];
    transaction.set_producer_id(header.producer_id.value());
    transaction.set_first_offset(header.base_offset.value());
    transaction.set_is_aborted(aborted.Contains(header));
  }
}

}  // namespace

absl::StatusOr<RecordsObject> RecordsObject::Describe(const Buffer& batches,
                                                      const log::AbortedTransactions& aborted,
                                                      size_t chunk_bytes, WallTime now) {
  ASSIGN_OR_RETURN(const std::vector<PlacedBatch> placed, CheckConsecutive(batches));
  RecordsObject object;
  object.extent.set_first_offset(placed.front().header.base_offset.value());
  object.extent.set_end_offset(placed.back().header.next_offset().value());
  object.extent.set_record_bytes(batches.size());
  object.extent.set_max_timestamp_ms(kNoTimestamp);
  for (std::span<const PlacedBatch> rest = placed; !rest.empty();) {
    const size_t count = CountForChunk(rest, chunk_bytes);
    const v1::TierChunk& chunk = *object.index.add_chunks() =
        DescribeChunk(batches, rest.first(count), aborted);
    object.extent.set_max_timestamp_ms(
        std::max(object.extent.max_timestamp_ms(), chunk.max_timestamp_ms()));
    rest = rest.subspan(count);
  }
  int64_t newest_ms = kNoTimestamp;
  for (const auto& [position, header] : placed) {
    newest_ms = std::max(newest_ms, header.max_timestamp_ms);
    AddEpoch(header, object);
    AddTransaction(header, aborted, object);
  }
  object.extent.set_newest_unix_ms(log::IsPlausibleTimestamp(newest_ms, now)
                                       ? newest_ms
                                       : std::max<int64_t>(0, now.unix_millis()));
  return object;
}

absl::Status CheckIndex(const v1::TierIndex& index, const v1::TierExtent& extent,
                        const std::string& key) {
  int64_t offset = extent.first_offset();
  uint64_t position = 0;
  for (const v1::TierChunk& chunk : index.chunks()) {
    if (chunk.first_offset() != offset || chunk.end_offset() <= offset ||
        chunk.position() != position || chunk.size() == 0 || chunk.size() > kMaxChunkBytes) {
      return DamagedObject(key, absl::StrCat("its index is not valid at offset ", offset));
    }
    offset = chunk.end_offset();
    position += chunk.size();
  }
  if (offset == extent.end_offset() && position == extent.contents().position())
    return absl::OkStatus();
  return DamagedObject(key, "its index does not fit the manifest");
}

absl::StatusOr<Chunk> Chunk::Open(const Buffer& bytes, const v1::TierChunk& description,
                                  const std::string& key) {
  const auto placed = CheckConsecutive(bytes);
  if (ChecksumOf(bytes) != description.crc32c() || !placed.ok() ||
      placed->front().header.base_offset.value() != description.first_offset() ||
      placed->back().header.next_offset().value() != description.end_offset()) {
    return DamagedObject(
        key, absl::StrCat("the records at the offsets ", description.first_offset(), " to ",
                          description.end_offset() - 1, " do not match their checksum"));
  }
  Chunk chunk = {bytes, {}};
  for (const v1::TierAbortedTransaction& transaction : description.aborted()) {
    const int64_t end = std::min(transaction.end_offset(), description.end_offset());
    chunk.aborted.Add(ProducerId(transaction.producer_id()), Offset(transaction.first_offset()),
                      Offset(end));
  }
  return chunk;
}

}  // namespace conclave::bucket
