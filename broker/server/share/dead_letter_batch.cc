#include "broker/server/share/dead_letter_batch.h"

#include <cstddef>
#include <map>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/share/types.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/dead_letter_headers.h"
#include "common/data/record/record_conversion.h"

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
    if (!header.key().starts_with(kDeadLetterHeaderPrefix) &&
        letter.headers_size() < kMaxRecordHeaders)
      *letter.add_headers() = header;
  }
}

// Returns the value of kDeadLetterOriginsHeader; empty if `original` is no dead letter.
std::string EarlierOrigins(const v1::Record& original) {
  constexpr size_t kMaxBytes = 4096;
  std::map<std::string, std::string> values;
  for (const v1::RecordHeader& header : original.headers()) {
    if (header.key().starts_with(kDeadLetterHeaderPrefix)) values[header.key()] = header.value();
  }
  if (!values.contains(kDeadLetterTopicHeader)) return "";
  const std::string& earlier = values[kDeadLetterOriginsHeader];
  return absl::StrCat(earlier, earlier.empty() ? "" : " ", values[kDeadLetterTopicHeader], ":",
                      values[kDeadLetterPartitionHeader], ":", values[kDeadLetterOffsetHeader])
      .substr(0, kMaxBytes);
}

// Groups that read each other's dead letters would pass a record around for ever.
bool HasLeftTwice(const std::string& origins, const std::string& topic) {
  const std::string all = " " + origins;
  return all.find(" " + topic + ":") != all.rfind(" " + topic + ":");
}

}  // namespace

absl::StatusOr<bool> DeadLetterBatch::Add(const share::SharePartition::DeadLetters& letters,
                                          Offset offset,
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
  if (!letters.error.empty()) AddLetterHeader(letter, kDeadLetterErrorHeader, letters.error);
  const std::string origins = original.ok() ? EarlierOrigins(**original) : "";
  if (!origins.empty()) AddLetterHeader(letter, kDeadLetterOriginsHeader, origins);
  if (origin_.has_dead_letters && HasLeftTwice(origins, target_)) {
    return MakeError(v1::POLICY_VIOLATION, "the record has failed twice in topic ", target_,
                     " already, so it goes in a circle. Choose another topic for dead letters");
  }
  if (original.ok()) {
    CopyContents(**original, letter);
  } else {
    AddLetterHeader(letter, kDeadLetterNotCopiedHeader, original.status().message());
  }
  const int64_t bytes = bytes_ + BytesInBatch(letter);
  if (bytes <= max_bytes_) {
    *batch_.add_records() = std::move(letter);
  } else {
    if (!offsets_.empty()) return false;
    RETURN_IF_ERROR(Compress(std::move(letter)));
  }
  bytes_ = bytes;
  offsets_.push_back(offset);
  return true;
}

absl::Status DeadLetterBatch::Compress(v1::Record letter) {
  google::protobuf::RepeatedPtrField<v1::Record> records;
  records.Add(std::move(letter));
  ASSIGN_OR_RETURN(const Buffer batch, BatchFromRecords(records, now_, codec_));
  if (std::ssize(batch) > max_bytes_) {
    return MakeError(v1::MESSAGE_TOO_LARGE, "its dead letter has ", batch.size(),
                     " bytes. Raise max.message.bytes of topic ", target_);
  }
  batch_.set_batch(batch.ToString());
  return absl::OkStatus();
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
