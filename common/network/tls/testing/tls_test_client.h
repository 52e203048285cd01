#ifndef CONCLAVE_COMMON_NETWORK_TLS_TESTING_TLS_TEST_CLIENT_H_
#define CONCLAVE_COMMON_NETWORK_TLS_TESTING_TLS_TEST_CLIENT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/process/file_descriptor.h"
#include "common/network/tls/tls_files.h"

struct ssl_st;

namespace conclave {

// Returns a blocking socket that is connected to 127.0.0.1 from the address `source`.
FileDescriptor ConnectToLoopback(uint16_t port, const char* source = "127.0.0.1");

// A blocking client of a server on 127.0.0.1, for tests. It uses plain text if `files` is nullptr.
class TlsTestClient {
 public:
  TlsTestClient(uint16_t port, const TlsFiles* files);
  ~TlsTestClient();
  TlsTestClient(const TlsTestClient&) = delete;
  TlsTestClient& operator=(const TlsTestClient&) = delete;

  // Sends as much as the server takes.
  void Send(std::string_view bytes);
  // Returns fewer bytes only if the connection ends.
  std::string Receive(size_t size);

 private:
  const FileDescriptor socket_;
  ssl_st* ssl_ = nullptr;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_TESTING_TLS_TEST_CLIENT_H_
