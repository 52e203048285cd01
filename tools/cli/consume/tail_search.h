#ifndef CONCLAVE_TOOLS_CLI_CONSUME_TAIL_SEARCH_H_
#define CONCLAVE_TOOLS_CLI_CONSUME_TAIL_SEARCH_H_

#include <cstdint>
#include <deque>

#include "common/base/types/ids.h"

namespace conclave::tools {

// Finds the offset at which the last records of a partition begin. A compacted log has gaps, so the
// search counts the records in ranges of offsets that grow backwards from the end. It has no I/O.
class TailSearch {
 public:
  // Searches for the last `records` records between `log_start` and `end`.
  TailSearch(int64_t records, Offset log_start, Offset end);

  // Returns true if the search has finished. from() is then the offset at which the last records
  // begin.
  bool is_done() const { return is_done_; }
  // The caller reads the offsets [from(), to()) and passes each record to Add().
  Offset from() const { return from_; }
  Offset to() const { return to_; }

  // Counts the next record. Ignores records outside the range.
  void Add(Offset offset);
  // Call this when the range has been read. The search then ends, or selects the range before it.
  void FinishRange();

 private:
  void SelectRange(int64_t length);

  const Offset log_start_;
  // The number of records that the search must still find below the offset to().
  int64_t missing_;
  Offset from_;
  Offset to_;
  // The offsets of the last records found in the current range, at most `missing_`.
  std::deque<Offset> found_;
  bool is_done_ = false;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CONSUME_TAIL_SEARCH_H_
