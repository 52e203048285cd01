#include "tools/cli/consume/unreadable_summary.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

constexpr size_t kMaxRanges = 10;

std::string RangeText(const client::UnreadableRecords& records) {
  const std::string partition = ToString(records.partition);
  if (records.count() == 1) return absl::StrCat(partition, " offset ", records.from.value());
  return absl::StrCat(partition, " offsets ", records.from.value(), " to ", records.to.value() - 1);
}

}  // namespace

void UnreadableSummary::Add(const client::UnreadableRecords& records, const absl::Status& why) {
  count_ += records.count();
  if (first_error_.ok()) first_error_ = why;
  if (ranges_.size() < kMaxRanges) {
    ranges_.push_back(RangeText(records));
  } else {
    ++more_ranges_;
  }
}

absl::Status UnreadableSummary::ToStatus() const {
  if (count_ == 0) return absl::OkStatus();
  return MakeError(ErrorCodeOf(first_error_), count_, count_ == 1 ? " record" : " records",
                   " could not be read and ", count_ == 1 ? "is" : "are",
                   " missing from the output: ", absl::StrJoin(ranges_, ", "),
                   more_ranges_ > 0 ? absl::StrCat(" and ", more_ranges_, " more ranges") : "",
                   ". The first error was: ", std::string(first_error_.message()));
}

absl::Status ExplainUnreadable(const absl::Status& error, const std::string& group) {
  const auto records = client::UnreadableRecordsOf(error);
  if (!records) return error;
  return MakeError(ErrorCodeOf(error), "the group stopped before ", records->count(),
                   records->count() == 1 ? " record that" : " records that", " cannot be read (",
                   RangeText(*records),
                   "), and has not committed past them. To skip them, stop the group's members "
                   "and run 'conclave offsets set ",
                   group, " ", records->partition.topic, " --partition ",
                   records->partition.partition.value(), " --to ", records->to.value(),
                   "'. The error was: ", std::string(error.message()));
}

}  // namespace conclave::tools
