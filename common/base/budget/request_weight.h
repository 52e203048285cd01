#ifndef CONCLAVE_COMMON_BASE_BUDGET_REQUEST_WEIGHT_H_
#define CONCLAVE_COMMON_BASE_BUDGET_REQUEST_WEIGHT_H_

#include <cstddef>

// The weight of a request estimates the memory, in bytes, that a node needs to decode, execute and
// answer it. The native protocol and Kafka's protocol use these rules (docs/decisions/0061).
namespace conclave {

// A node refuses a request whose estimated memory use (its weight) exceeds this number of bytes.
inline constexpr size_t kMaxRequestWeight = size_t{128} << 20;

// Returns the estimated memory use of a string in a request. The node copies the string into
// operations, errors and the response.
constexpr size_t WeightOfText(size_t bytes) { return 4 * bytes; }

// Returns the estimated memory use of one list element in a request, without its strings.
// `name_bytes` is the length of the names that the response may repeat for each element, such as
// the topic of a partition.
constexpr size_t WeightOfItem(size_t name_bytes) { return 1024 + WeightOfText(name_bytes); }

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BUDGET_REQUEST_WEIGHT_H_
