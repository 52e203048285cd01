#ifndef CONCLAVE_COMMON_NETWORK_RPC_CLIENT_COUNTS_H_
#define CONCLAVE_COMMON_NETWORK_RPC_CLIENT_COUNTS_H_

#include <cstdint>

namespace conclave {

// Counts what a client has done. v1::ClientUsage explains the fields.
struct ClientCounts {
  int64_t requests = 0;
  int64_t errors = 0;
  int64_t throttled = 0;
  int64_t produced_bytes = 0;
  int64_t fetched_bytes = 0;
  int64_t produced_batches = 0;
  int64_t produced_records = 0;
  int64_t empty_fetches = 0;
  int64_t new_producers = 0;
  int64_t new_connections = 0;

  ClientCounts& operator+=(const ClientCounts& other) {
    requests += other.requests;
    errors += other.errors;
    throttled += other.throttled;
    produced_bytes += other.produced_bytes;
    fetched_bytes += other.fetched_bytes;
    produced_batches += other.produced_batches;
    produced_records += other.produced_records;
    empty_fetches += other.empty_fetches;
    new_producers += other.new_producers;
    new_connections += other.new_connections;
    return *this;
  }

  // Estimates the cost for the broker, in bytes, so that clients of all kinds can be compared.
  int64_t Load() const {
    constexpr int64_t kBytesPerRequest = 16 << 10;
    return produced_bytes + fetched_bytes + (requests + new_connections) * kBytesPerRequest;
  }
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_CLIENT_COUNTS_H_
