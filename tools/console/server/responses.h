#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_RESPONSES_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_RESPONSES_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/network/http/http_server.h"

namespace conclave::tools::console {

// All responses built here have security headers that forbid third-party scripts, framing and
// caching.

HttpResponse JsonResponse(std::string json);

// Returns the HTTP response for an error. The body is a v1::Error in JSON. The HTTP status is the
// closest one for the error.
HttpResponse ErrorResponse(const absl::Status& error);

// Returns the text for Prometheus, or the error. A 401 response asks for HTTP Basic
// authentication.
HttpResponse MetricsResponse(const absl::StatusOr<std::string>& text);

// Returns the static file at `path`. If there is no such file, returns the main HTML page, whose
// script handles the path (client-side routing).
HttpResponse PageResponse(const std::string& path);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_RESPONSES_H_
