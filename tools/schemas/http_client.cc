#include "tools/schemas/http_client.h"

#include <curl/curl.h>

#include <algorithm>
#include <memory>

#include "common/base/error/error.h"

namespace conclave::tools::schemas {

namespace {

// A result other than the given size makes libcurl end the transfer.
size_t AppendToBody(char* bytes, size_t, size_t size, void* target) {
  std::string& body = *static_cast<std::string*>(target);
  if (body.size() + size > kMaxAnswerBytes) return 0;
  body.append(bytes, size);
  return size;
}

absl::Status TransferError(const RegistryAccess& access, CURLcode code, const char* details) {
  if (code == CURLE_WRITE_ERROR) {
    return MakeError(v1::INVALID_RECORD, "the registry's answer is larger than ",
                     kMaxAnswerBytes >> 20, " MiB");
  }
  return MakeError(v1::NETWORK_EXCEPTION, "cannot read from the schema registry ", access.url, ": ",
                   *details != 0 ? details : curl_easy_strerror(code),
                   code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE
                       ? ". Check the host name, and give the registry's authority with "
                         "--schema-registry-ca-file"
                       : ". Check that it runs, and check the address in --schema-registry");
}

absl::StatusOr<HttpAnswer> Transfer(CURL* curl, const RegistryAccess& access,
                                    const std::string& path, Duration timeout) {
  HttpAnswer answer;
  char details[CURL_ERROR_SIZE] = "";
  CURLcode code = CURLE_OK;
  const auto set = [&](CURLoption option, auto value) {
    if (code == CURLE_OK) code = curl_easy_setopt(curl, option, value);
  };
  set(CURLOPT_ERRORBUFFER, details);
  set(CURLOPT_URL, (access.url + path).c_str());
  set(CURLOPT_PATH_AS_IS, 1L);
  set(CURLOPT_PROXY, "");
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_TIMEOUT_MS, std::max<long>(1, timeout.milliseconds()));
  // Without this option, libcurl waits for a slow name server even after the timeout.
  set(CURLOPT_QUICK_EXIT, 1L);
  set(CURLOPT_WRITEFUNCTION, &AppendToBody);
  set(CURLOPT_WRITEDATA, &answer.body);
  if (!access.login.empty()) set(CURLOPT_USERPWD, access.login.c_str());
  if (!access.ca_file.empty()) {
    set(CURLOPT_CAINFO, access.ca_file.c_str());
    set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  }
  if (code == CURLE_OK) code = curl_easy_perform(curl);
  long status = 0;
  if (code == CURLE_OK) code = curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  // The handle must forget the pointers to local variables. It keeps its connection.
  curl_easy_reset(curl);
  if (code != CURLE_OK) return TransferError(access, code, details);
  answer.status = static_cast<int>(status);
  return answer;
}

}  // namespace

HttpGet NewHttpClient(RegistryAccess access) {
  const std::shared_ptr<CURL> curl(curl_easy_init(), &curl_easy_cleanup);
  return [curl, access = std::move(access)](const std::string& path,
                                            Duration timeout) -> absl::StatusOr<HttpAnswer> {
    if (curl == nullptr) return TransferError(access, CURLE_FAILED_INIT, "");
    return Transfer(curl.get(), access, path, timeout);
  };
}

absl::StatusOr<std::string> ParseRegistryUrl(std::string_view text) {
  if (text.find('@') != std::string_view::npos) {
    return MakeError(v1::INVALID_CONFIG,
                     "the URL must not contain a login, because other users can see command "
                     "lines; use --schema-registry-login-file");
  }
  while (text.ends_with('/')) text.remove_suffix(1);
  if (!(text.starts_with("http://") || text.starts_with("https://")) ||
      text.find_first_of("?#, ") != std::string_view::npos) {
    return MakeError(v1::INVALID_CONFIG,
                     "give one URL, such as http://registry:8081 or https://registry.example.com");
  }
  return std::string(text);
}

}  // namespace conclave::tools::schemas
