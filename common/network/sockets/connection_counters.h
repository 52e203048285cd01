#ifndef CONCLAVE_COMMON_NETWORK_SOCKETS_CONNECTION_COUNTERS_H_
#define CONCLAVE_COMMON_NETWORK_SOCKETS_CONNECTION_COUNTERS_H_

#include <atomic>
#include <cstdint>

namespace conclave {

// Counts the connections that were closed before their login, by the reason, for all listeners of
// the process.
struct ConnectionCounters {
  // The client's address had opened too many connections within one second.
  std::atomic<uint64_t> too_frequent = 0;
  // The client did not log in in time.
  std::atomic<uint64_t> timed_out = 0;
  // The connection had to make room for others, or had sent too many bytes or frames.
  std::atomic<uint64_t> evicted = 0;
  // The client did not use TLS on a listener that needs it.
  std::atomic<uint64_t> plain_text = 0;
  std::atomic<uint64_t> failed_handshakes = 0;
};

inline ConnectionCounters& ProcessConnectionCounters() {
  static ConnectionCounters counters;
  return counters;
}

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_SOCKETS_CONNECTION_COUNTERS_H_
