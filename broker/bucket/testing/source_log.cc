#include "broker/bucket/testing/source_log.h"

#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_view.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::bucket {
namespace {

constexpr int64_t kTransactionalProducers = 3;

}  // namespace

void SourceLog::Grow(int count, WallTime now) {
  for (int i = 0; i < count; ++i) {
    if (random_.Chance(0.05)) ++epoch_;
    const ProducerId producer(random_.Between(-1, kTransactionalProducers - 1));
    if (transactions_.FindOpen(producer) != nullptr && random_.Chance(0.3)) {
      AddMarker(producer, now);
    } else {
      AddRecords(producer, now);
    }
  }
  for (ProducerId producer; producer.value() < kTransactionalProducers; ++producer) {
    if (transactions_.FindOpen(producer) != nullptr) AddMarker(producer, now);
  }
}

void SourceLog::AddRecords(ProducerId producer, WallTime now) {
  BatchBuilder builder;
  if (producer.value() >= 0) {
    builder.SetProducer(producer, ProducerEpoch(), 0);
    builder.SetTransactional();
  }
  const std::string value(random_.Below(40), 'v');
  for (int64_t i = 0, count = random_.Between(1, 4); i < count; ++i) {
    RecordView record;
    record.timestamp_ms = now.unix_millis() - random_.Between(1, 5'000);
    record.value = value;
    builder.Add(record);
    records_.push_back({end_ + i, record.timestamp_ms, epoch_});
  }
  Add(*builder.Finish());
}

void SourceLog::AddMarker(ProducerId producer, WallTime now) {
  Add(MarkerBatch({producer, ProducerEpoch(), 0, /*is_commit=*/random_.Chance(0.5)}, LeaderEpoch(),
                  now));
}

void SourceLog::Add(const Buffer& batch) {
  const Buffer placed = PatchBatch(batch, end_, epoch_);
  const BatchHeader header = *ParseBatchHeader(placed, 0);
  transactions_.AddBatch(header);
  end_ = header.next_offset();
  batches_[end_] = placed;
}

log::AbortedTransactions SourceLog::AbortedIn(Offset from, Offset to) const {
  return transactions_.AbortedIn(from, to);
}

TierWriter::Upload SourceLog::UploadFrom(Offset from, int count) const {
  TierWriter::Upload upload;
  for (auto it = batches_.upper_bound(from); it != batches_.end() && count-- > 0; ++it)
    upload.batches.Append(it->second);
  upload.aborted = AbortedIn(Offset(), end_);
  return upload;
}

std::string SourceLog::Bytes(Offset from, Offset to, bool hides_aborted) const {
  Buffer bytes;
  for (auto it = batches_.upper_bound(from);
       it != batches_.end() && ParseBatchHeader(it->second, 0)->base_offset < to; ++it)
    bytes.Append(it->second);
  return (hides_aborted ? AbortedIn(Offset(), end_).Hide(bytes) : bytes).ToString();
}

std::vector<v1::TierCutTransaction> SourceLog::CutTransactions(Offset end) const {
  log::TransactionIndex shorter;
  for (auto it = batches_.begin(); it != batches_.upper_bound(end); ++it)
    shorter.AddBatch(*ParseBatchHeader(it->second, 0));
  std::vector<v1::TierCutTransaction> cut;
  for (const auto& [producer, open] : shorter.contents().open) {
    cut.emplace_back().set_producer_id(producer.value());
    cut.back().set_first_offset(open.first_offset.value());
    cut.back().set_is_aborted(
        AbortedIn(Offset(), end_)
            .Contains(*ParseBatchHeader(batches_.upper_bound(open.first_offset)->second, 0)));
  }
  return cut;
}

std::optional<log::TimestampedOffset> SourceLog::FindTimestamp(int64_t timestamp_ms, Offset from,
                                                               Offset to) const {
  for (const log::TimestampedOffset& record : records_) {
    if (record.offset >= from && record.offset < to && record.timestamp_ms >= timestamp_ms)
      return record;
  }
  return std::nullopt;
}

}  // namespace conclave::bucket
