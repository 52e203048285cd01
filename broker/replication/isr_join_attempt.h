#ifndef CONCLAVE_BROKER_REPLICATION_ISR_JOIN_ATTEMPT_H_
#define CONCLAVE_BROKER_REPLICATION_ISR_JOIN_ATTEMPT_H_

#include <optional>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::replication {

// Decides when the high watermark waits for one follower outside the ISR. Under a steady load, a
// follower with a slower disk or link is always a little behind, and could never join otherwise.
//
// A *lap* is one catch-up round: the follower must reach the high watermark from the start of the
// round (section 4.2.1 of Ongaro's Raft thesis). Its duration shows how long the follower would
// delay producers. The high watermark waits only after several short laps in a row. Not
// thread-safe.
class IsrJoinAttempt {
 public:
  static constexpr int kLaps = 3;
  // The backoff after a failed attempt to join the ISR, as a multiple of the `limit` of Update().
  static constexpr int kPauseFactor = 15;

  // Reports that the follower has all records below `position`, and needs those below `needed`.
  // A catch-up round counts as short if it takes at most `limit`. The high watermark also waits at
  // most `limit` for the follower.
  void Update(Offset position, Offset needed, Duration limit, MonotonicTime now);
  // Stops holding back the high watermark for the follower if deadline() has passed.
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

#endif  // CONCLAVE_BROKER_REPLICATION_ISR_JOIN_ATTEMPT_H_
