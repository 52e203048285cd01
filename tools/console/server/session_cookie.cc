#include "tools/console/server/session_cookie.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "common/data/config/endpoint.h"

namespace conclave::tools::console {

SessionCookie::SessionCookie(const HttpRequest& request) : is_secure_(request.proof.is_encrypted) {
  const absl::StatusOr<Endpoint> address = ParseEndpoint(request.Header("host"));
  // With this prefix, no other host of the domain can replace the cookie.
  name_ = absl::StrCat(is_secure_ ? "__Host-" : "", "conclave-", address.ok() ? address->port : 0);
  for (absl::string_view cookie : absl::StrSplit(request.Header("cookie"), ';')) {
    cookie = absl::StripAsciiWhitespace(cookie);
    if (absl::ConsumePrefix(&cookie, name_ + "=")) id_ = std::string(cookie);
  }
}

std::string SessionCookie::Set(const std::string& id) const {
  return absl::StrCat(name_, "=", id, "; Path=/; HttpOnly; SameSite=Strict",
                      is_secure_ ? "; Secure" : "");
}

}  // namespace conclave::tools::console
