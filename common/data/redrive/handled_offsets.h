#ifndef CONCLAVE_COMMON_DATA_REDRIVE_HANDLED_OFFSETS_H_
#define CONCLAVE_COMMON_DATA_REDRIVE_HANDLED_OFFSETS_H_
#include <cstdint>
#include <map>
#include <string>

#include "common/base/types/ids.h"

namespace conclave {

// The offsets of one partition with dead letters that redrives have handled: all below next(), and
// some ranges above it. A committed offset and its metadata store them.
class HandledOffsets {
 public:
  // Ignores `metadata` unless Encode() has returned it for the same `next`.
  explicit HandledOffsets(Offset next = Offset(), const std::string& metadata = "");

  void Add(Offset begin, Offset end);
  // Forgets the offsets from `end` on, because the log was truncated there.
  void Truncate(Offset end);

  bool Contains(Offset offset) const;
  Offset next() const { return next_; }
  // Returns the offset after the last handled one.
  Offset end() const { return ranges_.empty() ? next_ : ranges_.rbegin()->second; }
  // Returns the number of offsets that are not handled. `log_end` must be at least end().
  int64_t CountLeft(Offset log_end) const;
  std::string Encode() const;

 private:
  Offset next_;
  // Maps the start of each range to its end.
  std::map<Offset, Offset> ranges_;
};

// Returns true if the metadata of the committed `offset` lists ranges that a redrive has handled.
bool HasRedriveRanges(Offset offset, const std::string& metadata);

// Returns the metadata of the committed `offset` for a log that ends at `log_end`. If the metadata
// holds the ranges of a redrive, the result lacks their offsets from `log_end` on, because other
// letters may get these offsets. Any other metadata stays as it is.
std::string LimitRedriveRanges(Offset offset, const std::string& metadata, Offset log_end);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_REDRIVE_HANDLED_OFFSETS_H_
