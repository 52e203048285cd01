#include "client/consumer/unreadable_records.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/cord.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/base/error/error.h"

namespace conclave::client {
namespace {

constexpr char kPayloadUrl[] = "conclave.client.UnreadableRecords";

}  // namespace

absl::Status UnreadableError(const UnreadableRecords& records, const absl::Status& why) {
  absl::Status status =
      MakeError(ErrorCodeOf(why), ToString(records.partition), ": ", std::string(why.message()));
  // The topic comes last, so that the parser accepts every name.
  status.SetPayload(
      kPayloadUrl,
      absl::Cord(absl::StrCat(records.from.value(), " ", records.to.value(), " ",
                              records.partition.partition.value(), " ", records.partition.topic)));
  return status;
}

std::optional<UnreadableRecords> UnreadableRecordsOf(const absl::Status& status) {
  const auto payload = status.GetPayload(kPayloadUrl);
  if (!payload) return std::nullopt;
  const std::string text(*payload);
  const std::vector<std::string> parts = absl::StrSplit(text, absl::MaxSplits(' ', 3));
  int64_t from = 0;
  int64_t to = 0;
  int32_t partition = 0;
  if (parts.size() != 4 || !absl::SimpleAtoi(parts[0], &from) || !absl::SimpleAtoi(parts[1], &to) ||
      !absl::SimpleAtoi(parts[2], &partition)) {
    return std::nullopt;
  }
  return UnreadableRecords{{parts[3], PartitionIndex(partition)}, Offset(from), Offset(to)};
}

}  // namespace conclave::client
