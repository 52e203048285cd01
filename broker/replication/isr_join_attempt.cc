#include "broker/replication/isr_join_attempt.h"

namespace conclave::replication {

void IsrJoinAttempt::Update(Offset position, Offset needed, Duration limit, MonotonicTime now) {
  Expire(now);
  if (now < not_before_ || (lap_end_ && position < *lap_end_)) return;
  short_laps_ = lap_end_ && now - lap_began_ <= limit ? short_laps_ + 1 : 0;
  lap_end_ = needed;
  lap_began_ = now;
  if (short_laps_ < kLaps) return;
  deadline_ = now + limit;
  not_before_ = deadline_ + limit * kPauseFactor;
}

void IsrJoinAttempt::Expire(MonotonicTime now) {
  if (now >= deadline_) deadline_ = MonotonicTime::Never();
}

}  // namespace conclave::replication
