#ifndef CONCLAVE_COMMON_BASE_ERROR_ERROR_H_
#define CONCLAVE_COMMON_BASE_ERROR_ERROR_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "conclave/v1/errors.pb.h"

// Errors inside the code are absl::Status values; errors in messages are v1::Error. These functions
// convert between the two. A status made here carries its v1::Error as a payload, so that the code,
// the message and the hint survive every conversion.
namespace conclave {

// Returns an error. `message` names the affected thing, the cause, and what to do next. `code` must
// not be NONE.
absl::Status MakeError(v1::ErrorCode code, std::string message);

// Returns an error whose message consists of several parts; see absl::StrCat().
template <class... Parts>
absl::Status MakeError(v1::ErrorCode code, const absl::AlphaNum& first,
                       const absl::AlphaNum& second, const Parts&... rest) {
  return MakeError(code, absl::StrCat(first, second, static_cast<const absl::AlphaNum&>(rest)...));
}

// Returns an error with a hint: the node to which the caller should send the request instead.
absl::Status MakeError(v1::ErrorCode code, std::string message, v1::NodeHint hint);

// Returns the error code of `status`; NONE if it is OK. A status that was not made by MakeError
// gets the nearest code: DEADLINE_EXCEEDED becomes REQUEST_TIMED_OUT, UNAVAILABLE and CANCELLED
// become NETWORK_EXCEPTION, INVALID_ARGUMENT becomes INVALID_REQUEST, UNIMPLEMENTED becomes
// UNSUPPORTED_VERSION, DATA_LOSS becomes STORAGE_ERROR, and everything else UNKNOWN_SERVER_ERROR.
v1::ErrorCode ErrorCodeOf(const absl::Status& status);

// Returns `error`, which must not be OK, with a cause that CauseOf() returns.
absl::Status WithCause(const absl::Status& error, v1::Error::Cause cause);
v1::Error::Cause CauseOf(const absl::Status& status);

// Converts any status into a v1::Error. For OK, the result has code NONE and no message.
v1::Error ErrorFromStatus(const absl::Status& status);

// Converts a v1::Error into a status; code NONE gives OK. If this version does not know the code,
// the result is UNKNOWN_SERVER_ERROR and the message contains the number of the code.
absl::Status StatusFromError(const v1::Error& error);

// Returns the gRPC status code that is closest to `code`, for places that cannot carry a v1::Error.
absl::StatusCode CanonicalCode(v1::ErrorCode code);

// Returns true if the same request may succeed later or at another node: the option `retriable` in
// errors.proto.
bool IsRetriable(v1::ErrorCode code);
// Returns true if the request has certainly changed nothing: the option `no_effect` in
// errors.proto.
bool HasNoEffect(v1::ErrorCode code);

inline bool IsRetriable(const absl::Status& status) { return IsRetriable(ErrorCodeOf(status)); }

// Returns the text for operators and log files, such as "NOT_CONTROLLER: this is controller 2; …".
// Returns "OK" for OK.
std::string Describe(const absl::Status& status);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_ERROR_ERROR_H_
