#ifndef CONCLAVE_BROKER_REPLICATION_LOG_END_HISTORY_H_
#define CONCLAVE_BROKER_REPLICATION_LOG_END_HISTORY_H_

#include <deque>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::replication {

// Remembers when the leader's log had which log end offset. The leader uses it to find out when a
// follower was last caught up. To limit its size, it keeps only a fixed number of steps for the
// given time span. A follower may therefore seem to lag more than it does, by at most one step.
class LogEndHistory {
 public:
  // `span` is the time for which the history must be precise.
  LogEndHistory(Duration span, Offset end, MonotonicTime now);

  void SetSpan(Duration span);

  // Adds a new log end offset. Neither offsets nor times may decrease.
  void Append(Offset end, MonotonicTime now);

  // Returns the last time, at most `now`, at which a follower with the log end offset `position`
  // was fully caught up.
  MonotonicTime CurrentAt(Offset position, MonotonicTime now) const;

 private:
  struct Step {
    // The time at which the log grew beyond the end of the previous step.
    MonotonicTime since;
    Offset end;
  };

  Duration step_;
  Duration span_;
  // The samples of the log end offset, oldest first. The first sample also covers all earlier
  // times.
  std::deque<Step> steps_;
};

}  // namespace conclave::replication

#endif  // CONCLAVE_BROKER_REPLICATION_LOG_END_HISTORY_H_
