#ifndef CONCLAVE_COMMON_BASE_BUDGET_REQUEST_WEIGHT_H_
#define CONCLAVE_COMMON_BASE_BUDGET_REQUEST_WEIGHT_H_

#include <cstddef>

// The weight of a request estimates the memory, in bytes, that a node needs to decode, execute and
// answer it. Both protocols use these rules (docs/decisions/0061).
namespace conclave {

// A node refuses a heavier request.
inline constexpr size_t kMaxRequestWeight = size_t{128} << 20;

// Returns the weight of a string. The node copies it into operations, errors and the response.
constexpr size_t WeightOfText(size_t bytes) { return 4 * bytes; }

// Returns the weight of an element of a list, without its own strings. Its result may repeat a name
// from outside the list, such as the topic of a partition, which has `name_bytes`.
constexpr size_t WeightOfItem(size_t name_bytes) { return 1024 + WeightOfText(name_bytes); }

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BUDGET_REQUEST_WEIGHT_H_
