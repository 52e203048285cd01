#include "broker/compaction/compaction_filter.h"

#include <utility>

#include "common/record/batch_builder.h"
#include "common/record/batch_filter.h"
#include "common/record/batch_header.h"

namespace conclave::compaction {

CompactionFilter::CompactionFilter(const Options& options,
                                   const log::ProducerState::Producers& producers)
    : tombstones_end_(options.tombstones_end),
      keys_(options.key_bytes),
      keys_end_(options.dirty_start) {
  for (const auto& [id, producer] : producers) {
    if (producer.batches.empty()) continue;
    const log::RememberedBatch& oldest = producer.batches.front();
    const bool is_committed = oldest.last_offset < options.high_watermark;
    producers_[id] = {is_committed ? oldest.first_offset : Offset(), !is_committed};
  }
}

absl::StatusOr<bool> CompactionFilter::AddKeys(const StoredBatch& batch) {
  if (batch.header.next_offset() <= keys_end_) return true;
  const auto producer = producers_.find(batch.header.producer_id);
  if (producer != producers_.end() && producer->second.may_be_truncated) {
    producer->second.needed_from = batch.header.base_offset;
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

absl::StatusOr<bool> CompactionFilter::Apply(StoredBatch& batch) {
  auto filtered = FilterBatch(batch.bytes, [this](const RecordView& record) {
    decoded_bytes_ += BatchBuilder::RecordBytesAtMost(record);
    return Keeps(record);
  });
  if (!filtered.ok()) return filtered.status();
  std::optional<Buffer>& changed = *filtered;
  BatchHeader header = changed ? *ParseBatchHeader(*changed, 0) : batch.header;
  if (header.count == 0 && header.has_producer() && !NeedsSequences(header)) {
    header.producer_id = ProducerId(-1);
    header.producer_epoch = ProducerEpoch(-1);
    header.base_sequence = -1;
    changed = EmptyBatch(header);
  }
  if (!changed) return false;
  batch.header = *ParseBatchHeader(*changed, 0);
  batch.bytes = *std::move(changed);
  return true;
}

}  // namespace conclave::compaction
