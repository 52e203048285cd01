#ifndef CONCLAVE_COMMON_TRANSPORT_CONNECTION_COUNTERS_H_
#define CONCLAVE_COMMON_TRANSPORT_CONNECTION_COUNTERS_H_

#include <atomic>
#include <cstdint>

namespace conclave {

// What has happened to connections before their login, on all listeners of the process.
struct ConnectionCounters {
  // Their address had opened too many connections in that second.
  std::atomic<uint64_t> too_frequent = 0;
  // They did not log in in time.
  std::atomic<uint64_t> timed_out = 0;
  // They had to make room for others, or had sent too much.
  std::atomic<uint64_t> evicted = 0;
  // They did not use TLS on a listener that needs it.
  std::atomic<uint64_t> plain_text = 0;
  std::atomic<uint64_t> failed_handshakes = 0;
};

inline ConnectionCounters& ProcessConnectionCounters() {
  static ConnectionCounters counters;
  return counters;
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_TRANSPORT_CONNECTION_COUNTERS_H_
