#ifndef CONCLAVE_BROKER_REPLICATION_JOIN_ATTEMPT_H_
#define CONCLAVE_BROKER_REPLICATION_JOIN_ATTEMPT_H_

#include <optional>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::replication {

// Decides when the high watermark waits for one follower outside the ISR. Under a steady load, a
// follower with a slower disk or link is always a little behind, and could never join otherwise.
//
// In each lap, the follower must reach the high watermark of the lap's start (compare section 4.2.1
// of Ongaro's thesis). A lap thus takes as long as producers would have had to wait. The wait
// begins only after several short laps in a row. Not thread-safe.
class JoinAttempt {
 public:
  static constexpr int kLaps = 3;
  // After a wait has run out, the next one begins at least this many times `limit` later.
  static constexpr int kPauseFactor = 15;

  // Reports that the follower has all records below `position`, and needs those below `needed`.
  // `limit` is the longest time of a short lap, and of the wait.
  void Update(Offset position, Offset needed, Duration limit, MonotonicTime now);
  // Ends the wait if deadline() has passed.
  void Expire(MonotonicTime now);

  bool is_awaited() const { return deadline_ != MonotonicTime::Never(); }
  MonotonicTime deadline() const { return deadline_; }

 private:
  std::optional<Offset> lap_end_;
  MonotonicTime lap_began_;
  int short_laps_ = 0;
  MonotonicTime deadline_ = MonotonicTime::Never();
  MonotonicTime not_before_;
};

}  // namespace conclave::replication

#endif  // CONCLAVE_BROKER_REPLICATION_JOIN_ATTEMPT_H_
