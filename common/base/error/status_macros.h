#ifndef CONCLAVE_COMMON_BASE_ERROR_STATUS_MACROS_H_
#define CONCLAVE_COMMON_BASE_ERROR_STATUS_MACROS_H_

#include <utility>

#include "absl/status/status.h"

// Macros that pass an error on to the caller unchanged. The function must return absl::Status or
// absl::StatusOr. Include this header only in source files: the programs of users may define macros
// with the same names.

// Evaluates an expression of the type absl::Status, and returns the status if it is an error.
#define RETURN_IF_ERROR(...)                           \
  do {                                                 \
    absl::Status conclave_status = (__VA_ARGS__);      \
    if (!conclave_status.ok()) return conclave_status; \
  } while (false)

// Evaluates an expression of the type absl::StatusOr. Returns the status if it is an error, and
// otherwise moves the value into `target`, which is a variable or a declaration:
//
//   ASSIGN_OR_RETURN(const uint64_t size, file.Size());
//
// The macro expands to several statements, so an `if` or a loop needs braces around it.
#define ASSIGN_OR_RETURN(target, ...) \
  CONCLAVE_ASSIGN_OR_RETURN(CONCLAVE_JOIN(conclave_result_, __LINE__), target, __VA_ARGS__)

#define CONCLAVE_ASSIGN_OR_RETURN(result, target, ...) \
  auto result = (__VA_ARGS__);                         \
  if (!result.ok()) return std::move(result).status(); \
  target = *std::move(result)

// The second macro lets the preprocessor expand the arguments before it joins them.
#define CONCLAVE_JOIN(a, b) CONCLAVE_JOIN_EXPANDED(a, b)
#define CONCLAVE_JOIN_EXPANDED(a, b) a##b

#endif  // CONCLAVE_COMMON_BASE_ERROR_STATUS_MACROS_H_
