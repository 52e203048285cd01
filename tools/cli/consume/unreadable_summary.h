#ifndef CONCLAVE_TOOLS_CLI_CONSUME_UNREADABLE_SUMMARY_H_
#define CONCLAVE_TOOLS_CLI_CONSUME_UNREADABLE_SUMMARY_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "client/consumer/unreadable_records.h"

namespace conclave::tools {

// Collects the records that `consume` had to skip because they cannot be read, for the error with
// which the command ends.
class UnreadableSummary {
 public:
  // Adds a range of unreadable records and the error that reported it.
  void Add(const client::UnreadableRecords& records, const absl::Status& why);

  // Returns OK if nothing was added; otherwise an error that says how many records are missing from
  // the output, at which offsets, and why.
  absl::Status ToStatus() const;

 private:
  int64_t count_ = 0;
  // Descriptions of the first unreadable offset ranges. Further ranges are only counted.
  std::vector<std::string> ranges_;
  int64_t more_ranges_ = 0;
  absl::Status first_error_;
};

// Adds advice on how the group can skip unreadable records, if such records caused `error`. Returns
// any other error unchanged.
absl::Status ExplainUnreadable(const absl::Status& error, const std::string& group);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSUME_UNREADABLE_SUMMARY_H_
