#include "broker/compaction/compaction_filter.h"

#include <utility>

#include "common/base/error/status_macros.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/batch_header.h"

namespace conclave::compaction {

CompactionFilter::CompactionFilter(const Options& options,
                                   const log::ProducerState::Producers& producers)
    : tombstones_end_(options.tombstones_end),
      aborted_(options.aborted),
      keys_(options.key_bytes),
      keys_end_(options.dirty_start) {
  for (const auto& [id, producer] : producers) {
    Producer& needs = producers_[id];
    if (producer.marker && producer.marker->offset < options.high_watermark)
      needs.markers_from = producer.marker->offset;
    if (producer.batches.empty()) continue;
    const log::RememberedBatch& oldest = producer.batches.front();
    needs.may_be_truncated = oldest.last_offset >= options.high_watermark;
    if (!needs.may_be_truncated) needs.needed_from = oldest.first_offset;
  }
}

absl::StatusOr<bool> CompactionFilter::AddKeys(const StoredBatch& batch) {
  if (batch.header.next_offset() <= keys_end_) return true;
  const auto producer = producers_.find(batch.header.producer_id);
  if (producer != producers_.end() && producer->second.may_be_truncated &&
      !batch.header.is_control()) {
    producer->second.needed_from = batch.header.base_offset;
  }
  if (batch.header.is_control() || aborted_.Contains(batch.header)) {
    keys_end_ = batch.header.next_offset();
    if (batch.header.is_control()) new_tombstones_end_ = keys_end_;
    return true;
  }
  std::optional<Offset> full_at;
  const absl::Status status = VisitRecords(batch.bytes, [&](const RecordView& record) {
    decoded_bytes_ += BatchBuilder::RecordBytesAtMost(record);
    if (full_at || record.offset < keys_end_ || !record.key) return;
    if (!keys_.Put(*record.key, record.offset)) {
      full_at = record.offset;
    } else if (!record.value) {
      new_tombstones_end_ = record.offset + 1;
    }
  });
  if (!status.ok()) return status;
  keys_end_ = full_at.value_or(batch.header.next_offset());
  return !full_at;
}

bool CompactionFilter::Keeps(const RecordView& record) const {
  if (!record.key) return true;
  if (!record.value && record.offset < tombstones_end_) return false;
  const auto latest = keys_.Find(*record.key);
  return !latest || record.offset >= *latest;
}

bool CompactionFilter::NeedsSequences(const BatchHeader& header) const {
  const auto producer = producers_.find(header.producer_id);
  return producer != producers_.end() && header.base_offset >= producer->second.needed_from;
}

std::optional<Buffer> CompactionFilter::FilterMarker(const BatchHeader& header) const {
  const auto producer = producers_.find(header.producer_id);
  const bool is_last =
      producer != producers_.end() && header.base_offset >= producer->second.markers_from;
  if (is_last || header.base_offset >= tombstones_end_) return std::nullopt;
  return log::AnonymousEmptyBatch(header);
}

absl::StatusOr<std::optional<Buffer>> CompactionFilter::FilterRecords(const StoredBatch& batch) {
  std::optional<Buffer> changed;
  if (aborted_.Contains(batch.header)) {
    changed = EmptyBatch(batch.header);
  } else {
    ASSIGN_OR_RETURN(changed, FilterBatch(batch.bytes, [this](const RecordView& record) {
                       decoded_bytes_ += BatchBuilder::RecordBytesAtMost(record);
                       return Keeps(record);
                     }));
  }
  BatchHeader header = changed ? *ParseBatchHeader(*changed, 0) : batch.header;
  if (header.count == 0 && header.has_producer() && !NeedsSequences(header))
    return log::AnonymousEmptyBatch(header);
  if (!header.is_transactional()) return changed;
  header.attributes &= static_cast<uint16_t>(~kTransactionalAttribute);
  return WithHeader(changed.value_or(batch.bytes), header).bytes;
}

absl::StatusOr<bool> CompactionFilter::Apply(StoredBatch& batch) {
  ASSIGN_OR_RETURN(std::optional<Buffer> changed,
                   batch.header.is_control() ? FilterMarker(batch.header) : FilterRecords(batch));
  if (!changed) return false;
  batch.header = *ParseBatchHeader(*changed, 0);
  batch.bytes = *std::move(changed);
  return true;
}

}  // namespace conclave::compaction
