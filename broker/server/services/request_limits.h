#ifndef CONCLAVE_BROKER_SERVER_SERVICES_REQUEST_LIMITS_H_
#define CONCLAVE_BROKER_SERVER_SERVICES_REQUEST_LIMITS_H_

#include "common/types/time.h"

namespace conclave::broker {

// The largest number of partitions that one request may name.
inline constexpr int kMostPartitionsPerRequest = 100'000;

// The broker responds this much earlier than the deadline of a request, so that the client still
// receives the response.
inline constexpr Duration kDeadlineMargin = Duration::Milliseconds(50);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SERVICES_REQUEST_LIMITS_H_
