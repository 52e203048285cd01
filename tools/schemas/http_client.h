#ifndef CONCLAVE_TOOLS_SCHEMAS_HTTP_CLIENT_H_
#define CONCLAVE_TOOLS_SCHEMAS_HTTP_CLIENT_H_

#include <functional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "common/base/types/time.h"

namespace conclave::tools::schemas {

// Where a schema registry is, and how to log in to it.
struct RegistryAccess {
  // The registry's URL, such as "https://registry:8081", without a slash at the end.
  std::string url;
  // "USER:PASSWORD" for HTTP's basic authentication. Empty: no login.
  std::string login = {};
  // The file with the trusted CA certificates. Empty: the system's trust store.
  std::string ca_file = {};
};

struct HttpAnswer {
  int status = 0;
  std::string body;
};

// Sends a GET request for a path below the registry's URL, and waits at most for the timeout.
using HttpGet =
    std::function<absl::StatusOr<HttpAnswer>(const std::string& path, Duration timeout)>;

inline constexpr size_t kMaxAnswerBytes = size_t{4} << 20;

// Returns a function that sends GET requests to the schema registry. It keeps its connection open,
// and is not thread-safe. It follows no redirects and uses no proxy. It returns INVALID_RECORD for
// an answer beyond kMaxAnswerBytes, and NETWORK_EXCEPTION if there is no answer.
HttpGet NewHttpClient(RegistryAccess access);

// Returns the URL without slashes at its end, or INVALID_CONFIG. The error never repeats the text,
// which may contain a password.
absl::StatusOr<std::string> ParseRegistryUrl(std::string_view text);

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_HTTP_CLIENT_H_
