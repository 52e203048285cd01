#ifndef CONCLAVE_TOOLS_CLI_LINK_LOGIN_KEY_STORE_H_
#define CONCLAVE_TOOLS_CLI_LINK_LOGIN_KEY_STORE_H_

#include <string>

#include "absl/status/statusor.h"

namespace conclave::tools {

// The contents of a key store or of a trust store, in PEM format.
struct KeyStore {
  // The first key, without encryption; empty if there is none.
  std::string key;
  // The certificate of `key`, followed by its CA certificates.
  std::string chain;
  // All certificates.
  std::string certificates;
};

struct KeyStorePasswords {
  std::string store;
  std::string key;
};

// Recognizes PEM, PKCS12 and JKS by their bytes, and decodes them. The error is INVALID_CONFIG; its
// message does not name the store, so the caller must add the name.
absl::StatusOr<KeyStore> DecodeKeyStore(const std::string& bytes,
                                        const KeyStorePasswords& passwords);

// Returns a PEM block with a label such as "CERTIFICATE".
std::string PemBlock(const std::string& label, const std::string& der);

// Restores the line breaks in PEM text that was written on one line in a properties file.
std::string RestorePemLines(const std::string& text);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_LINK_LOGIN_KEY_STORE_H_
