#include "common/network/tls/private_key.h"

#include <glog/logging.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include "common/base/error/error.h"
#include "common/network/tls/openssl_support.h"

namespace conclave {

PrivateKey::PrivateKey(EVP_PKEY* key) : key_(key, EVP_PKEY_free) {}

PrivateKey PrivateKey::Generate() {
  EVP_PKEY* const key = EVP_EC_gen("P-256");
  CHECK(key != nullptr) << "cannot generate a key: " << TakeOpenSslError();
  return PrivateKey(key);
}

absl::StatusOr<PrivateKey> PrivateKey::Parse(std::string_view pem, const std::string& path) {
  const OpenSslPtr<BIO, BIO_free> input(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  // OpenSSL would otherwise ask for the password on the terminal.
  const auto no_password = [](char*, int, int, void*) { return -1; };
  EVP_PKEY* const key = PEM_read_bio_PrivateKey(input.get(), nullptr, no_password, nullptr);
  ERR_clear_error();
  if (key != nullptr) return PrivateKey(key);
  return MakeError(v1::INVALID_CONFIG,
                   path + (pem.find("ENCRYPTED") == std::string_view::npos
                               ? " does not contain a complete private key in PEM format"
                               : " is protected by a password; remove it with 'openssl pkey'"));
}

std::string PrivateKey::ToPem() const {
  const OpenSslPtr<BIO, BIO_free> output(BIO_new(BIO_s_mem()));
  CHECK(PEM_write_bio_PrivateKey(output.get(), native(), nullptr, nullptr, 0, nullptr, nullptr));
  return ContentsOf(output.get());
}

}  // namespace conclave
