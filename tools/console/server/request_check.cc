#include "tools/console/server/request_check.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/data/config/endpoint.h"
#include "common/data/config/ip_address.h"

namespace conclave::tools::console {

namespace {

bool IsLoopbackName(const std::string& host) {
  return host == "localhost" || host == "::1" ||
         (host.starts_with("127.") && CanonicalIpAddress(host));
}

}  // namespace

absl::Status RequestCheck::CheckHost(const HttpRequest& request) const {
  const std::string header = request.Header("host");
  const bool has_port = header.find(':') != std::string::npos && !header.ends_with(']');
  const absl::StatusOr<Endpoint> address = ParseEndpoint(has_port ? header : header + ":443");
  if (address.ok() &&
      (IsLoopbackName(address->host) || std::ranges::count(names_, address->host) > 0 ||
       (covers_ && covers_(address->host)))) {
    return absl::OkStatus();
  }
  return MakeError(v1::POLICY_VIOLATION,
                   "the console does not answer to this host name. If the name is yours, start the "
                   "console with --host-name NAME");
}

absl::Status RequestCheck::CheckOrigin(const HttpRequest& request) const {
  const std::string own = absl::StrCat(covers_ ? "https://" : "http://", request.Header("host"));
  const std::string site = request.Header("sec-fetch-site");
  if ((request.headers.contains("origin") &&
       !absl::EqualsIgnoreCase(request.Header("origin"), own)) ||
      (!site.empty() && site != "same-origin")) {
    return MakeError(v1::POLICY_VIOLATION,
                     "the console refuses requests from other origins. A proxy must pass on the "
                     "header Host, and must use the same protocol as the browser");
  }
  // A browser sends this type to another origin only if that origin has agreed, which the console
  // never does.
  const std::string type = absl::AsciiStrToLower(request.Header("content-type"));
  if (request.method != "POST" || type.substr(0, type.find(';')) != "application/json") {
    return MakeError(v1::POLICY_VIOLATION,
                     "the API takes only POST requests with the Content-Type application/json");
  }
  return absl::OkStatus();
}

}  // namespace conclave::tools::console
