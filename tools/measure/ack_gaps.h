#ifndef CONCLAVE_TOOLS_MEASURE_ACK_GAPS_H_
#define CONCLAVE_TOOLS_MEASURE_ACK_GAPS_H_

#include <cstdint>
#include <map>
#include <vector>

#include "common/base/types/time.h"

namespace conclave::tools {

// Measures how long each partition had no acknowledgements. Each partition is measured separately,
// because a working partition does not help the users of another one. Not thread-safe.
class AckGaps {
 public:
  struct Gap {
    int32_t partition;
    // The wall-clock time of the last acknowledgement before the gap, and the time until the next
    // one.
    WallTime begin;
    Duration length;
  };

  // Stores gaps that are at least as long as `threshold`.
  explicit AckGaps(Duration threshold) : threshold_(threshold) {}

  // Starts the measurement of a partition.
  void Begin(int32_t partition, MonotonicTime now, WallTime wall);
  // Reports an acknowledgement. If Begin() was not called, the measurement of the partition starts
  // here.
  void Acknowledged(int32_t partition, MonotonicTime now, WallTime wall);

  // Ends the measurement of all partitions. Open gaps end now.
  void End(MonotonicTime now);

  // The gaps, in the order in which they ended.
  const std::vector<Gap>& gaps() const { return gaps_; }
  // The longest gap, even if it is below the threshold; its length is 0 if there was none.
  const Gap& longest() const { return longest_; }

 private:
  struct Last {
    MonotonicTime at;
    WallTime wall;
  };

  void Add(const Gap& gap);

  const Duration threshold_;
  std::map<int32_t, Last> last_;
  std::vector<Gap> gaps_;
  Gap longest_{-1, WallTime(), Duration()};
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_MEASURE_ACK_GAPS_H_
