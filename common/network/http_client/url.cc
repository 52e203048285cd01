#include "common/network/http_client/url.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <glog/logging.h>

#include <algorithm>
#include <memory>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"

namespace conclave {
namespace {

using CurlText = std::unique_ptr<char, void (*)(void*)>;

// Returns "" if the URL is malformed, or if libcurl and a browser could disagree about its host.
std::string HostOfUrl(const std::string& url) {
  if (url.find_first_of("@#\\") != std::string::npos ||
      !std::ranges::all_of(url, absl::ascii_isgraph))
    return "";
  const std::unique_ptr<CURLU, void (*)(CURLU*)> parsed(curl_url(), curl_url_cleanup);
  char* host = nullptr;
  if (curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), 0) != CURLUE_OK ||
      curl_url_get(parsed.get(), CURLUPART_HOST, &host, 0) != CURLUE_OK)
    return "";
  return CurlText(host, curl_free).get();
}

}  // namespace

bool IsHttpsUrl(const std::string& url) {
  return url.starts_with("https://") && !HostOfUrl(url).empty();
}

bool IsLoopbackHttpUrl(const std::string& url) {
  if (!url.starts_with("http://")) return false;
  const std::string host = HostOfUrl(url);
  in_addr address;
  return host == "localhost" || host == "[::1]" ||
         (host.starts_with("127.") && inet_pton(AF_INET, host.c_str(), &address) == 1);
}

std::string PercentEncode(const std::string& text) {
  const CurlText encoded(curl_easy_escape(nullptr, text.c_str(), static_cast<int>(text.size())),
                         curl_free);
  CHECK(encoded != nullptr) << "there is no memory to encode " << text.size() << " bytes";
  return encoded.get();
}

std::string EncodeForm(const std::map<std::string, std::string>& fields) {
  std::string form;
  for (const auto& [name, value] : fields) {
    if (!value.empty())
      absl::StrAppend(&form, form.empty() ? "" : "&", name, "=", PercentEncode(value));
  }
  return form;
}

}  // namespace conclave
