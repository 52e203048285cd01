#include "tools/console/server/responses.h"

#include <utility>

#include "client/base/denial.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "tools/console/api/message_json.h"
#include "tools/console/page/page_files.h"

namespace conclave::tools::console {

namespace {

HttpResponse ProtectedResponse(int status, std::string body, std::string content_type) {
  return {status,
          std::move(body),
          std::move(content_type),
          {// Bootstrap and the icons use images in data: URLs, which cannot run scripts.
           {"Content-Security-Policy",
            "default-src 'self'; img-src 'self' data:; object-src 'none'; base-uri 'none'; "
            "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'"},
           {"X-Content-Type-Options", "nosniff"},
           {"Referrer-Policy", "same-origin"},
           {"Cross-Origin-Resource-Policy", "same-origin"},
           {"Cache-Control", "no-store"}}};
}

int HttpStatusOf(const absl::Status& error) {
  switch (ErrorCodeOf(error)) {
    case v1::AUTHENTICATION_FAILED:
    case v1::LOGIN_EXPIRED:
      return 401;
    case v1::POLICY_VIOLATION:
      return 403;
    case v1::UNKNOWN_TOPIC_OR_PARTITION:
    case v1::GROUP_ID_NOT_FOUND:
    case v1::RESOURCE_NOT_FOUND:
      return 404;
    default:
      return client::IsDenial(error) ? 403 : IsRetriable(error) ? 503 : 400;
  }
}

}  // namespace

HttpResponse JsonResponse(std::string json) {
  return ProtectedResponse(200, std::move(json), "application/json");
}

HttpResponse ErrorResponse(const absl::Status& error) {
  v1::Error message = ErrorFromStatus(error);
  message.set_message(ToValidUtf8(message.message()));
  HttpResponse response =
      ProtectedResponse(HttpStatusOf(error), ToJson(message), "application/json");
  // The default challenge would make the browser open its own dialog for a password.
  if (response.status == 401) response.headers["WWW-Authenticate"] = "Cookie";
  return response;
}

HttpResponse MetricsResponse(const absl::StatusOr<std::string>& text) {
  if (text.ok()) return ProtectedResponse(200, *text, "text/plain; version=0.0.4; charset=utf-8");
  return ProtectedResponse(HttpStatusOf(text.status()), ToValidUtf8(Describe(text.status())) + "\n",
                           "text/plain; charset=utf-8");
}

HttpResponse PageResponse(const std::string& path) {
  if (path == "/console.js") return ProtectedResponse(200, kPageScript, "text/javascript");
  if (path == "/console.css") return ProtectedResponse(200, kPageStyles, "text/css");
  if (path == "/icon.svg") return ProtectedResponse(200, kPageIcon, "image/svg+xml");
  return ProtectedResponse(200, kPageHtml, "text/html; charset=utf-8");
}

}  // namespace conclave::tools::console
