#include "tools/redrive/dead_letter.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/numbers.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/data/record/dead_letter_headers.h"

namespace conclave::tools {
namespace {

// The record gets a new timestamp, so that retention does not delete it at once.
client::ProducerRecord CopyFor(const client::TopicPartition& partition, const v1::Record& record,
                               bool keeps_all_headers = false) {
  client::ProducerRecord copy;
  copy.topic = partition.topic;
  copy.partition = partition.partition;
  if (record.has_key()) copy.key = record.key();
  if (record.has_value()) copy.value = record.value();
  for (const v1::RecordHeader& header : record.headers()) {
    if (!keeps_all_headers && header.key().starts_with(kDeadLetterHeaderPrefix)) continue;
    copy.headers.emplace_back(header.key(),
                              header.has_value() ? std::optional(header.value()) : std::nullopt);
  }
  return copy;
}

// A letter may lack the last headers, because the number of its headers is limited.
bool HasHeadersOf(const v1::Record& letter, const v1::Record& original) {
  const auto copied = CopyFor({}, letter).headers;
  const auto all = CopyFor({}, original).headers;
  return std::ranges::mismatch(copied, all).in1 == copied.end();
}

}  // namespace

bool DeadLetter::IsOfGroup(const std::string& group) const {
  return Header(kDeadLetterGroupHeader) == group;
}

std::optional<DeadLetter::Origin> DeadLetter::origin() const {
  const std::optional<std::string> topic = Header(kDeadLetterTopicHeader);
  int32_t partition = 0;
  int64_t offset = 0;
  if (!topic || !absl::SimpleAtoi(Header(kDeadLetterPartitionHeader).value_or(""), &partition) ||
      !absl::SimpleAtoi(Header(kDeadLetterOffsetHeader).value_or(""), &offset)) {
    return std::nullopt;
  }
  return Origin{{*topic, PartitionIndex(partition)}, Offset(offset)};
}

absl::StatusOr<client::ProducerRecord> DeadLetter::RecordToSend(
    const std::optional<v1::Record>& original, bool trusts_copy) const {
  const client::TopicPartition partition = origin().value().first;
  // Kafka does not mark a letter without contents.
  const bool has_copy =
      !Header(kDeadLetterNotCopiedHeader) && (record_.has_key() || record_.has_value());
  if (original && !has_copy && !trusts_copy && original->timestamp_ms() > record_.timestamp_ms()) {
    return MakeError(v1::INVALID_RECORD,
                     "it has only headers, and the record at its offset is newer than the letter. "
                     "If that is still its job, use --trust-copies");
  }
  if (original && HasHeadersOf(record_, *original) &&
      (!has_copy || (original->key() == record_.key() && original->value() == record_.value())))
    return CopyFor(partition, *original, /*keeps_all_headers=*/true);
  constexpr char kMissing[] =
      "its topic no longer has the original, or the original's transaction is not committed";
  if (const auto why = Header(kDeadLetterNotCopiedHeader))
    return MakeError(v1::INVALID_RECORD, "it has only headers (", Printable(why->substr(0, 200)),
                     "), and ", kMissing);
  if (!has_copy && CopyFor(partition, record_).headers.empty())
    return MakeError(v1::INVALID_RECORD, "it has no contents, and ", kMissing);
  if (trusts_copy) return CopyFor(partition, record_);
  return MakeError(v1::INVALID_RECORD, original ? "it differs from the original" : kMissing,
                   "; use --trust-copies if you trust everybody who may write dead letters");
}

std::optional<std::string> DeadLetter::Header(const char* name) const {
  for (const v1::RecordHeader& header : record_.headers()) {
    if (header.key() == name) return header.value();
  }
  return std::nullopt;
}

std::string DeadLetter::Error() const {
  return Header(kDeadLetterErrorHeader).value_or(Header(kDeadLetterMessageHeader).value_or(""));
}

int32_t DeadLetter::Attempts() const {
  int32_t count = 0;
  return absl::SimpleAtoi(Header(kDeadLetterDeliveryCountHeader).value_or(""), &count) ? count : 0;
}

}  // namespace conclave::tools
