#include "common/network/tls/openssl_support.h"

#include <openssl/bio.h>
#include <openssl/crypto.h>
#include <openssl/err.h>

namespace conclave {
namespace {

// By default, OpenSSL frees its global state in exit(). A thread of gRPC can still begin a
// connection then, for example after a slow DNS lookup, and would crash the process. The option
// works only before the first use of OpenSSL.
[[gnu::constructor]] void KeepOpenSslUntilTheProcessEnds() {
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
}

}  // namespace

std::string TakeOpenSslError() {
  const char* const reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason == nullptr ? "unknown error" : reason;
}

std::string ContentsOf(BIO* memory) {
  char* bytes = nullptr;
  const auto size = BIO_get_mem_data(memory, &bytes);
  return {bytes, static_cast<size_t>(size)};
}

}  // namespace conclave
