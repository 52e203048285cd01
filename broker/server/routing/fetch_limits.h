#ifndef CONCLAVE_BROKER_SERVER_ROUTING_FETCH_LIMITS_H_
#define CONCLAVE_BROKER_SERVER_ROUTING_FETCH_LIMITS_H_

#include <cstddef>
#include <cstdint>
#include <functional>

#include "common/network/rpc/fetch_payloads.h"

namespace conclave::broker {

// Returns the `max_bytes` for each shard of a fetch that is split among `parts` shards, so that all
// shards together stay within the limit.
int32_t MaxBytesOfPart(int32_t max_bytes, size_t parts);

// Returns the `max_bytes` for each of the `parts` of a fetch stream. Each part (one shard) sends
// its own messages. So a part may exceed `max_bytes / parts`, up to the default limit of one
// partition.
int32_t MaxBytesOfStreamPart(int32_t max_bytes, size_t parts);

bool HasRecords(const fetch_methods::FetchResponse& response);

// Removes records until the response is within its size limit. Each shard returns at least one
// batch, but only the first batch of a response may exceed the limit (KIP-74). The partition at
// index `turn` is served first. Afterwards, `turn` is the first partition that lost its records, so
// that no partition starves. `asked_offset` returns the requested offset for the result with a
// given index. If `asked_bytes` is set, it returns the partition's own `max_bytes`, and only the
// first batch may exceed that, too.
void DropExcess(fetch_methods::FetchResponse& response, int32_t max_bytes, size_t& turn,
                const std::function<int64_t(int)>& asked_offset,
                const std::function<int32_t(int)>& asked_bytes = nullptr);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_ROUTING_FETCH_LIMITS_H_
