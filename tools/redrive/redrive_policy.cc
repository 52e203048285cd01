#include "tools/redrive/redrive_policy.h"

#include <algorithm>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "glog/logging.h"

namespace conclave::tools {
namespace {

constexpr size_t kMaxRecentLetters = 100'000;
constexpr int64_t kMaxLetterWarnings = 20;

}  // namespace

bool RedrivePolicy::Options::Selects(PartitionIndex partition, const DeadLetter& letter) const {
  return letter.IsOfGroup(group) &&
         (ids.empty() || std::ranges::count(ids, letter.IdIn(partition)) > 0) &&
         letter.Error().find(error) != std::string::npos;
}

absl::Status RedrivePolicy::SetProgress(const v1::DescribeShareOffsetsResponse& progress) {
  std::set<std::string> unread(options_.destinations.begin(), options_.destinations.end());
  const bool previews_all = options_.dry_run && unread.empty();
  for (const auto& each : progress.partitions()) {
    unread.erase(each.topic());
    if (previews_all || std::ranges::count(options_.destinations, each.topic()) > 0)
      destinations_.insert({each.topic(), PartitionIndex(each.partition())});
  }
  // After a typing error, --skip-invalid would pass over all letters.
  if (!unread.empty()) {
    return MakeError(v1::INVALID_REQUEST, "the group does not read topic \"", *unread.begin(),
                     "\", or you may not describe that topic; check --to");
  }
  return absl::OkStatus();
}

RedrivePolicy::Originals RedrivePolicy::OriginsOf(const std::vector<DeadLetter>& letters) const {
  Originals originals;
  for (const DeadLetter& letter : letters) {
    const auto origin = letter.origin();
    if (letter.IsOfGroup(options_.group) && origin && destinations_.contains(origin->first))
      originals.try_emplace(*origin, std::optional<v1::Record>());
  }
  return originals;
}

absl::Status RedrivePolicy::OnUnreadable(const absl::Status& why) const {
  if (ErrorCodeOf(why) != v1::REQUEST_TIMED_OUT) return why;
  if (options_.trusts_copies || options_.skips_invalid) return absl::OkStatus();
  return MakeError(v1::REQUEST_TIMED_OUT, why.message(),
                   ". If that original is lost, --trust-copies sends the copy in its dead letter, "
                   "and --skip-invalid passes over the letter");
}

absl::Status RedrivePolicy::Select(const client::TopicPartition& partition,
                                   const DeadLetter& letter, const Originals& originals,
                                   std::vector<client::ProducerRecord>& records) {
  if (!letter.IsOfGroup(options_.group)) return absl::OkStatus();
  absl::StatusOr<client::ProducerRecord> record =
      MakeError(v1::INVALID_RECORD, "its headers name no origin");
  if (const auto origin = letter.origin(); origin && originals.contains(*origin)) {
    const auto& original = originals.at(*origin);
    record = letter.RecordToSend(original.ok() ? *original : std::nullopt, options_.trusts_copies);
    if (!record.ok() && !original.ok())
      record =
          MakeError(v1::INVALID_RECORD, "it needs its original: ", original.status().message());
  } else if (origin) {
    const bool is_allowed = options_.destinations.empty() ||
                            std::ranges::count(options_.destinations, origin->first.topic) > 0;
    record =
        MakeError(v1::INVALID_RECORD, "it names the origin ", Printable(ToString(origin->first)),
                  is_allowed ? ", which the group does not read" : ", whose topic is not in --to");
  }
  if (record.ok()) {
    if (!IsDuplicate(letter, *record)) records.push_back(*std::move(record));
    return absl::OkStatus();
  }
  ++counts_.invalid;
  const std::string why =
      absl::StrCat("the dead letter at offset ", letter.offset().value(), " of ",
                   ToString(partition), " cannot be sent back: ", record.status().message());
  if (!options_.skips_invalid && !options_.dry_run)
    return MakeError(
        v1::INVALID_RECORD,
        why + ". The command has stopped there; --skip-invalid passes over such letters");
  LOG_IF(WARNING, counts_.invalid <= kMaxLetterWarnings) << why;
  return absl::OkStatus();
}

// A failover can write a dead letter twice.
bool RedrivePolicy::IsDuplicate(const DeadLetter& letter, const client::ProducerRecord& record) {
  if (recent_.size() >= kMaxRecentLetters) recent_.clear();
  // The offset alone does not identify a job, because a topic can be deleted and created again.
  // The comparison therefore includes the contents.
  const std::hash<std::optional<std::string>> hash_of;
  size_t hash = hash_of(record.key) * 31 + hash_of(record.value);
  for (const auto& [key, value] : record.headers)
    hash = (hash * 31 + hash_of(key)) * 31 + hash_of(value);
  if (recent_.emplace(letter.origin().value(), hash).second) return false;
  ++counts_.duplicates;
  return true;
}

absl::Status RedrivePolicy::OnSent(const std::string& topic, const absl::Status& result) {
  if (result.ok()) ++counts_.sent[topic];
  const v1::ErrorCode code = ErrorCodeOf(result);
  if (code != v1::MESSAGE_TOO_LARGE && code != v1::INVALID_RECORD) return result;
  ++counts_.invalid;
  const std::string why =
      absl::StrCat("the topic refuses the record of a dead letter: ", result.message());
  if (!options_.skips_invalid)
    return MakeError(code, why + ". --skip-invalid passes over such letters");
  LOG_IF(WARNING, counts_.invalid <= kMaxLetterWarnings) << why;
  return absl::OkStatus();
}

}  // namespace conclave::tools
