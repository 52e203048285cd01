#include "client/producer/produce_batch.h"

#include <glog/logging.h>

#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_reader.h"
#include "common/data/record/record_view.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::client {
namespace {

constexpr size_t kSmallBatchBytes = size_t{4} << 10;

// Returns the batch with other producer fields in its header, and with a new CRC.
Buffer Renumbered(const Buffer& batch, const ProducerIdentity& identity, int32_t base_sequence) {
  auto header = ParseBatchHeader(batch, 0);
  CHECK(header);
  header->producer_id = identity.id;
  header->producer_epoch = identity.epoch;
  header->base_sequence = base_sequence;
  std::string bytes(kBatchHeaderBytes, '\0');
  WriteBatchHeader(*header, bytes.data());
  Slice front = Slice::FromString(std::move(bytes));
  Buffer renumbered(front);
  renumbered.Append(batch.Sub(kBatchHeaderBytes, batch.size() - kBatchHeaderBytes));
  StoreBigEndian(ComputeBatchCrc(renumbered), front.mutable_data() + kBatchCrcAt);
  return renumbered;
}

}  // namespace

bool ProduceBatch::HasRoomFor(const RecordView& record, size_t batch_bytes) const {
  return waiting_.empty() ||
         builder_.uncompressed_bytes() + BatchBuilder::RecordBytesAtMost(record) <= batch_bytes;
}

void ProduceBatch::Add(const RecordView& record, size_t buffer_bytes, DeliveryDone&& done,
                       size_t expected_bytes) {
  // Once a batch has 4 KB, reserves memory for its expected size. This avoids repeated copying
  // while the batch grows.
  const size_t bytes = builder_.uncompressed_bytes();
  if (bytes >= kSmallBatchBytes) {
    builder_.Reserve(expected_bytes);
    if (expected_bytes > 2 * bytes && waiting_.size() == waiting_.capacity()) {
      // Assumes that the next records have the average size of the present ones.
      waiting_.reserve(waiting_.size() * expected_bytes / bytes);
    }
  }
  builder_.Add(record);
  waiting_.push_back({std::move(done), record.timestamp_ms, buffer_bytes});
  buffer_bytes_ += buffer_bytes;
}

absl::Status ProduceBatch::Number(const ProducerIdentity& identity, int32_t base_sequence) {
  const int32_t sequence = identity.valid() ? base_sequence : -1;
  if (!encoded_.empty()) {
    encoded_ = Renumbered(encoded_, identity, sequence);
  } else {
    builder_.SetProducer(identity.id, identity.epoch, sequence);
    if (IsTransactionalProducer(identity.id)) builder_.SetTransactional();
    ASSIGN_OR_RETURN(auto encoded, builder_.Finish());
    encoded_ = std::move(encoded);
  }
  identity_ = identity;
  base_sequence_ = sequence;
  return absl::OkStatus();
}

absl::StatusOr<std::vector<std::shared_ptr<ProduceBatch>>> ProduceBatch::Divide(
    const std::vector<int32_t>& counts) {
  ASSIGN_OR_RETURN(auto reader, BatchReader::Open(encoded_));
  std::vector<std::shared_ptr<ProduceBatch>> parts;
  for (size_t i = 0; i < counts.size(); ++i) {
    parts.push_back(std::make_shared<ProduceBatch>(codec_, created_, deadline_));
  }
  size_t current = 0;
  RecordView record;
  for (const Waiting& one : waiting_) {
    if (one.is_encoded) {
      ASSIGN_OR_RETURN(const auto more, reader.Next(record));
      CHECK(more);
    }
    if (one.refusal.ok() && parts[current]->count() == counts[current]) ++current;
    ProduceBatch& part = *parts[current];
    if (one.refusal.ok()) {
      part.Add(record, one.buffer_bytes, nullptr);
    } else {
      part.waiting_.push_back({nullptr, one.timestamp_ms, one.buffer_bytes, one.refusal, false});
      part.buffer_bytes_ += one.buffer_bytes;
      ++part.refused_;
    }
  }
  int32_t sequence = base_sequence_;
  for (const auto& part : parts) {
    part->state = State::kWaiting;
    part->uncertain = uncertain;
    part->last_error = last_error;
    part->generation = generation;
    RETURN_IF_ERROR(part->Number(identity_, sequence));
    if (identity_.valid()) sequence = part->next_sequence();
  }
  // The callbacks move last, so that this batch still has them after an error.
  auto from = waiting_.begin();
  for (const auto& part : parts) {
    for (Waiting& one : part->waiting_) one.done = std::move(from++->done);
  }
  return parts;
}

absl::StatusOr<std::pair<std::shared_ptr<ProduceBatch>, std::shared_ptr<ProduceBatch>>>
ProduceBatch::Split() {
  CHECK_GE(count(), 2);
  ASSIGN_OR_RETURN(const auto parts, Divide({count() / 2, count() - count() / 2}));
  return std::pair(parts.front(), parts.back());
}

bool ProduceBatch::Refuse(const v1::ProducePartitionResult& answer) {
  if (answer.refused_records().empty()) return false;
  std::vector<absl::Status> refusals(static_cast<size_t>(count()));
  for (const v1::RefusedRecords& records : answer.refused_records()) {
    const absl::Status why = StatusFromError(records.error());
    if (why.ok() || records.indexes().empty()) return false;
    for (const int32_t index : records.indexes()) {
      if (index < 0 || index >= count()) return false;
      refusals[static_cast<size_t>(index)] = why;
    }
  }
  auto refusal = refusals.begin();
  for (Waiting& one : waiting_) {
    if (!one.refusal.ok()) continue;
    one.refusal = *refusal++;
    if (!one.refusal.ok()) ++refused_;
  }
  return true;
}

absl::StatusOr<std::shared_ptr<ProduceBatch>> ProduceBatch::Rebuild() {
  CHECK_GE(count(), 1);
  ASSIGN_OR_RETURN(const auto parts, Divide({count()}));
  return parts.front();
}

std::shared_ptr<ProduceBatch> ProduceBatch::Gap(int32_t base_sequence) {
  auto gap = std::make_shared<ProduceBatch>(Compression::kNone, MonotonicTime(), MonotonicTime());
  gap->base_sequence_ = base_sequence;
  gap->state = State::kDone;
  // There are no callbacks to call.
  gap->abandoned = true;
  gap->hole = gap->is_placeholder = true;
  return gap;
}

void ProduceBatch::Complete(const TopicPartition& partition, const absl::Status& status,
                            Offset base_offset) {
  Delivery delivery{status, partition, base_offset, -1, duplicate};
  std::vector<Waiting> waiting = std::move(waiting_);
  waiting_.clear();
  for (Waiting& one : waiting) {
    // If the outcome is unknown, an attempt before the refusal may have stored the record.
    if (!one.refusal.ok() && !delivery.outcome_unknown()) {
      if (one.done) one.done({one.refusal, partition, Offset(-1), one.timestamp_ms, false});
      continue;
    }
    delivery.timestamp_ms = log_append_time_ms.value_or(one.timestamp_ms);
    if (one.done) one.done(delivery);
    if (base_offset.value() >= 0) ++delivery.offset;
  }
}

}  // namespace conclave::client
