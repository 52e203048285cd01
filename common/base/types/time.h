#ifndef CONCLAVE_COMMON_BASE_TYPES_TIME_H_
#define CONCLAVE_COMMON_BASE_TYPES_TIME_H_

#include <compare>
#include <cstdint>
#include <limits>
#include <ostream>
#include <string>

// Time types for the protocol cores (deterministic state machines without I/O). Unlike <chrono>,
// they give no access to a clock, so that the cores cannot read the time themselves.
namespace conclave {

// A time span in nanoseconds; it may be negative.
class Duration {
 public:
  constexpr Duration() = default;

  static constexpr Duration Nanoseconds(int64_t n) { return Duration(n); }
  static constexpr Duration Microseconds(int64_t n) { return Duration(n * 1000); }
  static constexpr Duration Milliseconds(int64_t n) { return Duration(n * 1000 * 1000); }
  static constexpr Duration Seconds(int64_t n) { return Duration(n * 1000 * 1000 * 1000); }
  static constexpr Duration Infinite() { return Duration(std::numeric_limits<int64_t>::max()); }

  constexpr int64_t nanoseconds() const { return ns_; }
  constexpr int64_t microseconds() const { return ns_ / 1000; }
  constexpr int64_t milliseconds() const { return ns_ / (1000 * 1000); }
  constexpr double seconds() const { return static_cast<double>(ns_) / 1e9; }

  friend constexpr auto operator<=>(Duration a, Duration b) = default;
  friend constexpr Duration operator+(Duration a, Duration b) { return Duration(a.ns_ + b.ns_); }
  friend constexpr Duration operator-(Duration a, Duration b) { return Duration(a.ns_ - b.ns_); }
  friend constexpr Duration operator*(Duration a, int64_t n) { return Duration(a.ns_ * n); }
  friend constexpr Duration operator/(Duration a, int64_t n) { return Duration(a.ns_ / n); }

 private:
  constexpr explicit Duration(int64_t ns) : ns_(ns) {}

  int64_t ns_ = 0;
};

// A point in time on a clock that never goes backwards. Every process has its own arbitrary origin,
// so a value must never be sent to another process or stored.
class MonotonicTime {
 public:
  constexpr MonotonicTime() = default;

  static constexpr MonotonicTime FromNanoseconds(int64_t ns) { return MonotonicTime(ns); }
  // Returns a time that is later than every other time.
  static constexpr MonotonicTime Never() {
    return MonotonicTime(std::numeric_limits<int64_t>::max());
  }

  constexpr int64_t nanoseconds() const { return ns_; }

  friend constexpr auto operator<=>(MonotonicTime a, MonotonicTime b) = default;
  // Returns Never() instead of overflowing.
  friend constexpr MonotonicTime operator+(MonotonicTime t, Duration d) {
    if (d.nanoseconds() > 0 && t.ns_ > std::numeric_limits<int64_t>::max() - d.nanoseconds()) {
      return Never();
    }
    return MonotonicTime(t.ns_ + d.nanoseconds());
  }
  friend constexpr MonotonicTime operator-(MonotonicTime t, Duration d) {
    return MonotonicTime(t.ns_ - d.nanoseconds());
  }
  friend constexpr Duration operator-(MonotonicTime a, MonotonicTime b) {
    return Duration::Nanoseconds(a.ns_ - b.ns_);
  }

 private:
  constexpr explicit MonotonicTime(int64_t ns) : ns_(ns) {}

  int64_t ns_ = 0;
};

// A point in time on the wall clock, in milliseconds since 1970 (UTC), as in record timestamps. The
// wall clock may jump forwards and backwards, so do not use it to order events or to measure
// durations.
class WallTime {
 public:
  constexpr WallTime() = default;
  static constexpr WallTime FromUnixMillis(int64_t ms) {
    WallTime t;
    t.ms_ = ms;
    return t;
  }
  constexpr int64_t unix_millis() const { return ms_; }
  friend constexpr auto operator<=>(WallTime a, WallTime b) = default;

 private:
  int64_t ms_ = 0;
};

inline std::ostream& operator<<(std::ostream& out, Duration d) {
  return out << static_cast<double>(d.nanoseconds()) / 1e6 << " ms";
}
inline std::ostream& operator<<(std::ostream& out, MonotonicTime t) {
  return out << "t+" << static_cast<double>(t.nanoseconds()) / 1e6 << " ms";
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_TYPES_TIME_H_
