#ifndef CONCLAVE_COMMON_NETWORK_HTTP_CLIENT_CURL_TRANSFER_H_
#define CONCLAVE_COMMON_NETWORK_HTTP_CLIENT_CURL_TRANSFER_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/network/http_client/http_client.h"

struct curl_slist;

namespace conclave {

// One HTTP call as a handle of libcurl. Not thread-safe.
class CurlTransfer {
 public:
  // Prepares an HTTP call. `ca_file` has the trusted CAs; if it is empty, the system's CAs apply.
  // Returns an error if libcurl does not accept the call.
  static absl::StatusOr<std::unique_ptr<CurlTransfer>> Create(HttpCall call,
                                                              const std::string& ca_file);

  ~CurlTransfer();
  CurlTransfer(const CurlTransfer&) = delete;
  CurlTransfer& operator=(const CurlTransfer&) = delete;

  // Returns the CURL handle. Remove it from its multi handle before you destroy this object.
  void* handle() const { return handle_; }
  // Returns the result of the call. `code` is the CURLcode with which the transfer has ended.
  absl::StatusOr<HttpAnswer> Finish(int code);

 private:
  explicit CurlTransfer(HttpCall call) : call_(std::move(call)) {}

  absl::Status ListHeaders();
  absl::Status SetOptions(const std::string& ca_file);

  // libcurl calls these functions. `self` is the transfer.
  static size_t ReadBody(char* bytes, size_t, size_t size, void* self);
  static int SeekInBody(void* self, int64_t position, int origin);
  static size_t AddHeader(char* bytes, size_t, size_t size, void* self);
  static size_t AddToAnswer(char* bytes, size_t, size_t size, void* self);

  const HttpCall call_;
  void* handle_ = nullptr;
  curl_slist* headers_ = nullptr;
  size_t sent_bytes_ = 0;
  size_t header_bytes_ = 0;
  HttpAnswer answer_;
  // libcurl writes the details of an error here.
  std::array<char, 256> details_ = {};
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_HTTP_CLIENT_CURL_TRANSFER_H_
