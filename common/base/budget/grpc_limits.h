#ifndef CONCLAVE_COMMON_BASE_BUDGET_GRPC_LIMITS_H_
#define CONCLAVE_COMMON_BASE_BUDGET_GRPC_LIMITS_H_

#include <atomic>
#include <cstddef>
#include <cstdint>

#include "common/base/budget/connection_memory_limiter.h"
#include "common/base/budget/connection_slots.h"

namespace conclave {

// The limits for the connections of all gRPC listeners. They are global, because the
// functions of common/network/grpc/grpc_connection_limits.cc cannot get them as an argument.
// Thread-safe.
struct GrpcLimits {
  // The object is never destroyed, because gRPC's threads may outlive main().
  static GrpcLimits& OfProcess() {
    static auto* const limits = new GrpcLimits;
    return *limits;
  }

  // A broker replaces these defaults by grpc.max.connections and grpc.buffer.bytes.
  ConnectionSlots slots{10'000};
  ConnectionMemoryLimiter memory{size_t{512} << 20};
  std::atomic<uint64_t> refused_connections = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BUDGET_GRPC_LIMITS_H_
