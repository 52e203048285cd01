#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_RESPONSES_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_RESPONSES_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/network/http/http_server.h"

namespace conclave::tools::console {

// All these responses have the headers that forbid foreign scripts, frames and caches.

HttpResponse JsonResponse(std::string json);

// The body is a v1::Error in JSON. The HTTP status is the closest one for the error.
HttpResponse ErrorResponse(const absl::Status& error);

// Returns the text for Prometheus, or the error. An error asks for a user and a password.
HttpResponse MetricsResponse(const absl::StatusOr<std::string>& text);

// Returns a file of the page. Every other path is a view, and gets the page itself.
HttpResponse PageResponse(const std::string& path);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_RESPONSES_H_
