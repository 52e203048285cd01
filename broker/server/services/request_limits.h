#ifndef CONCLAVE_BROKER_SERVER_SERVICES_REQUEST_LIMITS_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_REQUEST_LIMITS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "absl/status/status.h"
#include "common/base/types/time.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::broker {

// The largest number of partitions that one request may name.
inline constexpr int kMostPartitionsPerRequest = 100'000;

// The broker responds this much earlier than the deadline of a request, so that the client still
// receives the response.
inline constexpr Duration kDeadlineMargin = Duration::Milliseconds(50);

// The maximum size of a fetch response, whatever the request asks for. It fits into one message.
inline constexpr int32_t kMostFetchBytes = 32 << 20;

// The size of a fetch response if the request has no `max_bytes`. With one further batch, the
// response must stay below 4 MiB, which is the default limit of gRPC clients.
inline constexpr int32_t kDefaultFetchBytes = 2 << 20;

// The size of one partition's records in a fetch response if the partition has no `max_bytes`.
inline constexpr int32_t kDefaultPartitionBytes = 1 << 20;

// Returns the limit in bytes for a field `max_bytes` of a fetch request.
inline size_t FetchLimit(int32_t asked, int32_t by_default) {
  return static_cast<size_t>(asked <= 0 ? by_default : std::min(asked, kMostFetchBytes));
}

// Returns INVALID_REQUEST if the request names no partition, or too many.
absl::Status CheckFetchRequest(const v1::FetchRequest& request);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_REQUEST_LIMITS_H_
