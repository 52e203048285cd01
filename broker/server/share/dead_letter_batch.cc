#include "broker/server/share/dead_letter_batch.h"

#include "absl/strings/str_cat.h"
#include "broker/share/types.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/dead_letter_headers.h"

namespace conclave::broker {
namespace {

void AddLetterHeader(v1::Record& letter, const char* key, const absl::AlphaNum& value) {
  v1::RecordHeader& header = *letter.add_headers();
  header.set_key(key);
  header.set_value(absl::StrCat(value));
}

// Returns an upper limit for the size of a record in a batch.
int64_t BytesInBatch(const v1::Record& record) {
  return static_cast<int64_t>(record.ByteSizeLong()) + 32;
}

void CopyContents(const v1::Record& original, v1::Record& letter) {
  if (original.has_key()) letter.set_key(original.key());
  if (original.has_value()) letter.set_value(original.value());
  for (const v1::RecordHeader& header : original.headers()) {
    if (!header.key().starts_with(kDeadLetterHeaderPrefix)) *letter.add_headers() = header;
  }
}

}  // namespace

bool DeadLetterBatch::Add(const share::SharePartition::DeadLetters& letters, Offset offset,
                          absl::StatusOr<const v1::Record*> original) {
  v1::Record letter;
  AddLetterHeader(letter, kDeadLetterTopicHeader, origin_.topic);
  AddLetterHeader(letter, kDeadLetterPartitionHeader, origin_.partition.value());
  AddLetterHeader(letter, kDeadLetterOffsetHeader, offset.value());
  AddLetterHeader(letter, kDeadLetterGroupHeader, origin_.group);
  AddLetterHeader(letter, kDeadLetterDeliveryCountHeader, letters.delivery_count);
  // These are Kafka's texts, because a program can tell the two reasons apart only by them.
  AddLetterHeader(letter, kDeadLetterMessageHeader,
                  letters.reason == share::ArchiveReason::kRejected
                      ? "Offset rejected by client."
                      : "Offset delivery count exceeded the threshold.");
  if (original.ok() &&
      (BytesInBatch(letter) + BytesInBatch(**original) + int64_t{kBatchHeaderBytes} > max_bytes_ ||
       letter.headers_size() + (*original)->headers_size() > kMaxRecordHeaders))
    original = absl::OutOfRangeError("The record is too large for the topic for dead letters.");
  if (original.ok()) {
    CopyContents(**original, letter);
  } else {
    AddLetterHeader(letter, kDeadLetterNotCopiedHeader, original.status().message());
  }
  bytes_ += BytesInBatch(letter);
  if (bytes_ > max_bytes_ && !offsets_.empty()) return false;
  offsets_.push_back(offset);
  *batch_.add_records() = std::move(letter);
  return true;
}

v1::ProduceRequest DeadLetterBatch::TakeRequest(const PartitionId& target) {
  batch_.set_topic_id(target.topic.ToBytes());
  batch_.set_partition(target.index.value());
  v1::ProduceRequest request;
  request.set_acks(v1::ACKS_ALL);
  *request.add_partitions() = std::move(batch_);
  return request;
}

}  // namespace conclave::broker
