#ifndef CONCLAVE_BROKER_REPLICATION_LOG_END_HISTORY_H_
#define CONCLAVE_BROKER_REPLICATION_LOG_END_HISTORY_H_

#include <deque>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::replication {

// Remembers when the leader's log had which log end offset. The leader uses it to find out since
// when a follower has not been current. To limit its size, it keeps only a fixed number of steps
// for the given time span. A follower may therefore look less current than it is, by at most one
// step.
class LogEndHistory {
 public:
  // `span` is the time for which the history must be precise.
  LogEndHistory(Duration span, Offset end, MonotonicTime now);

  void SetSpan(Duration span);

  // Records a new log end offset. Neither offsets nor times may decrease.
  void Append(Offset end, MonotonicTime now);

  // Returns the latest time (at most `now`) at which a replica that has all records below
  // `position` had all records of the leader.
  MonotonicTime CurrentAt(Offset position, MonotonicTime now) const;

 private:
  struct Step {
    // The time at which the log grew beyond the end of the previous step.
    MonotonicTime since;
    Offset end;
  };

  Duration step_;
  Duration span_;
  // The steps in ascending order. The first one also represents the time before it.
  std::deque<Step> steps_;
};

}  // namespace conclave::replication

#endif  // CONCLAVE_BROKER_REPLICATION_LOG_END_HISTORY_H_
