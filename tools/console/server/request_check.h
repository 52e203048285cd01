#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_REQUEST_CHECK_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_REQUEST_CHECK_H_

#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/network/http/http_server.h"

namespace conclave::tools::console {

// Protects against cross-site request forgery (CSRF) and DNS rebinding. Errors are
// POLICY_VIOLATION. Thread-safe.
class RequestCheck {
 public:
  // Returns true if the console's certificate is valid for a host.
  using Covers = std::function<bool(const std::string& host)>;

  // `names` are the console's host names in the form of ParseEndpoint(). `covers` is nullptr
  // without TLS.
  RequestCheck(std::vector<std::string> names, Covers covers)
      : names_(std::move(names)), covers_(std::move(covers)) {}

  // Checks the header Host, because an attacker can point a name of their own to the console's
  // address (DNS rebinding). It ignores the port, which tunnels and proxies change.
  absl::Status CheckHost(const HttpRequest& request) const;

  // Checks that a call of the API comes from the console's own page, or not from a browser.
  absl::Status CheckOrigin(const HttpRequest& request) const;

 private:
  const std::vector<std::string> names_;
  const Covers covers_;
};

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_REQUEST_CHECK_H_
