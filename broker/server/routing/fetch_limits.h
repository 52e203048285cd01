#ifndef CONCLAVE_BROKER_SERVER_ROUTING_FETCH_LIMITS_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_FETCH_LIMITS_H_

#include <cstddef>
#include <cstdint>
#include <functional>

#include "common/rpc/fetch_methods.h"

namespace conclave::broker {

// Returns `max_bytes` for each of the `parts` of a fetch, so that together they keep the limit.
int32_t MaxBytesOfPart(int32_t max_bytes, size_t parts);

// Each shard returns at least one batch, but only the first batch of a response may exceed its
// limit (KIP-74). This removes the records of the partitions that do not fit, beginning at index
// `turn`. It then sets `turn` to the first of them, so that the partitions take turns.
// `asked_offset` returns the offset of the request for the result with an index.
void DropExcess(fetch_methods::FetchResponse& response, int32_t max_bytes, size_t& turn,
                const std::function<int64_t(int)>& asked_offset);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_FETCH_LIMITS_H_
