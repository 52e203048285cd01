#ifndef CONCLAVE_TOOLS_CLI_LINK_LOGIN_JKS_READER_H_
#define CONCLAVE_TOOLS_CLI_LINK_LOGIN_JKS_READER_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "tools/cli/link/login/key_store.h"

namespace conclave::tools {

// Decodes Java's own format for key stores, which OpenSSL does not know. The format is described in
// OpenJDK's sun.security.provider.JavaKeyStore and KeyProtector.
class JksReader {
 public:
  static constexpr std::string_view kMagic = "\xfe\xed\xfe\xed";

  // `bytes` must outlive the reader.
  explicit JksReader(std::string_view bytes) : bytes_(bytes), rest_(bytes) {}

  // Decodes the key store. Like Java, it checks the integrity only if the store's password is
  // given. Call it once.
  absl::StatusOr<KeyStore> Read(const KeyStorePasswords& passwords);

 private:
  // These methods read the next item of the key store. They set `is_damaged_` if the input ends too
  // early.
  std::string Bytes(size_t size);
  uint32_t Number(size_t size);
  std::string CertificatePem();
  void ReadEntry();

  const std::string_view bytes_;
  std::string_view rest_;
  bool is_damaged_ = false;
  KeyStore store_;
  std::string encrypted_key_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_LINK_LOGIN_JKS_READER_H_
