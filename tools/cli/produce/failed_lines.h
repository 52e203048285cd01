#ifndef CONCLAVE_TOOLS_CLI_PRODUCE_FAILED_LINES_H_
#define CONCLAVE_TOOLS_CLI_PRODUCE_FAILED_LINES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"

namespace conclave::tools {

// Collects which lines of an input failed and why, in bounded memory, for a report that names them:
//
//   3 of 200 records are not stored:
//     line 2: INVALID_RECORD: ...
//     lines 7 to 8: MESSAGE_TOO_LARGE: ...
//
// Not thread-safe.
class FailedLines {
 public:
  void Add(uint64_t line, const absl::Status& why);

  uint64_t count() const { return count_; }
  // The error of the line that failed first in time.
  const absl::Status& first() const { return first_; }

  // Returns one text for each cause, in the order of its first line. If there are very many lines
  // or causes, only the first ones are listed, and the others are counted.
  std::vector<std::string> Describe() const;

 private:
  struct Cause {
    // The error message of the first input line that was added with this cause.
    std::string text;
    uint64_t count = 0;
    // First and last line of each range of consecutive lines. Lines may be added out of order.
    std::map<uint64_t, uint64_t> runs;
  };

  static void AddTo(Cause& cause, uint64_t line);

  uint64_t count_ = 0;
  absl::Status first_;
  // The causes by their error text, from which numbers are removed.
  std::map<std::string, Cause> causes_;
  // The number of lines whose cause is not in `causes_`, because that map is full.
  uint64_t others_ = 0;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_PRODUCE_FAILED_LINES_H_
