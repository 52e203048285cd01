#ifndef CONCLAVE_COMMON_NETWORK_TLS_TLS_PATHS_H_
#define CONCLAVE_COMMON_NETWORK_TLS_TLS_PATHS_H_

#include <string>

namespace conclave {

// The names of the files in a TLS directory. They are the same as in the secrets of cert-manager.
inline constexpr char kCaFileName[] = "ca.crt";
inline constexpr char kCertFileName[] = "tls.crt";
inline constexpr char kKeyFileName[] = "tls.key";

// The PEM files of a node or a client. An empty text stands for a file that is not given.
struct TlsPaths {
  static TlsPaths InDirectory(const std::string& directory) {
    return {.ca_file = directory + "/" + kCaFileName,
            .cert_file = directory + "/" + kCertFileName,
            .key_file = directory + "/" + kKeyFileName};
  }

  // One or more authorities. Without this file, a client trusts the authorities of the system.
  std::string ca_file = {};
  // The certificate, followed by intermediate authorities, and its key. Give both or neither.
  std::string cert_file = {};
  std::string key_file = {};
  // For servers: further authorities, whose certificates can only identify ordinary users.
  std::string client_ca_file = {};
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_TLS_PATHS_H_
