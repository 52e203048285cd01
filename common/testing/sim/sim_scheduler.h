#ifndef CONCLAVE_COMMON_TESTING_SIM_SIM_SCHEDULER_H_
#define CONCLAVE_COMMON_TESTING_SIM_SIM_SCHEDULER_H_

#include <cstdint>
#include <map>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "common/base/types/time.h"

namespace conclave {

// The virtual time of a simulation and its future events, ordered by time and then by the order of
// scheduling. Time advances only when an event runs and at the end of RunUntil(). The whole
// simulation uses a single thread.
class SimScheduler {
 public:
  using Event = absl::AnyInvocable<void()>;
  // Identifies a scheduled event. Ids are never reused.
  using EventId = std::pair<MonotonicTime, uint64_t>;

  SimScheduler();
  SimScheduler(const SimScheduler&) = delete;
  SimScheduler& operator=(const SimScheduler&) = delete;

  // The simulation does not start at zero, because many classes use a zero MonotonicTime for
  // "never".
  MonotonicTime now() const { return now_; }

  // Schedules an event. If `at` has passed, the event is scheduled for now(), after all events that
  // are already due.
  EventId At(MonotonicTime at, Event event);
  EventId After(Duration delay, Event event) { return At(now_ + delay, std::move(event)); }
  // Cancels an event. Does nothing if the event has run or is running.
  void Cancel(const EventId& id) { events_.erase(id); }

  // Runs the next event. Returns false if there is none.
  bool RunOne();
  // Runs all events up to `end` and then sets the time to `end`.
  void RunUntil(MonotonicTime end);
  void RunFor(Duration duration) { RunUntil(now_ + duration); }

  // Returns the number of events that have run.
  uint64_t events() const { return count_; }
  size_t pending() const { return events_.size(); }

  // Returns a hash of the times of all events and of the values that were passed to Mix(). Equal
  // runs have the same hash; different runs almost certainly have different ones.
  uint64_t trace_hash() const { return hash_; }
  void Mix(uint64_t value) {
    hash_ = (hash_ ^ value) * 0x9E3779B97F4A7C15ULL;
    hash_ ^= hash_ >> 29;
  }

 private:
  MonotonicTime now_;
  uint64_t last_order_ = 0;
  uint64_t count_ = 0;
  uint64_t hash_ = 0;
  std::map<EventId, Event> events_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_TESTING_SIM_SIM_SCHEDULER_H_
