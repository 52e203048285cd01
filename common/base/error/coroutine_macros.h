#ifndef CONCLAVE_COMMON_BASE_ERROR_COROUTINE_MACROS_H_
#define CONCLAVE_COMMON_BASE_ERROR_COROUTINE_MACROS_H_

#include <utility>

#include "absl/status/status.h"
#include "common/base/error/status_macros.h"

// These macros are RETURN_IF_ERROR and ASSIGN_OR_RETURN for coroutines. Include this header only in
// source files.

#define CO_RETURN_IF_ERROR(...)                           \
  do {                                                    \
    absl::Status conclave_status = (__VA_ARGS__);         \
    if (!conclave_status.ok()) co_return conclave_status; \
  } while (false)

#define CO_ASSIGN_OR_RETURN(target, ...) \
  CONCLAVE_CO_ASSIGN_OR_RETURN(CONCLAVE_JOIN(conclave_result_, __LINE__), target, __VA_ARGS__)

#define CONCLAVE_CO_ASSIGN_OR_RETURN(result, target, ...) \
  auto result = (__VA_ARGS__);                            \
  if (!result.ok()) co_return std::move(result).status(); \
  target = *std::move(result)

#endif  // CONCLAVE_COMMON_BASE_ERROR_COROUTINE_MACROS_H_
