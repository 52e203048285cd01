#include "tools/cluster/password_file.h"

#include "absl/strings/escaping.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/tls/pem_file.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::tools {

absl::StatusOr<std::string> CreatePasswordFile(const std::string& path) {
  if (FileExists(path)) {
    return MakeError(v1::INVALID_REQUEST, path,
                     " exists already; name a new file for the password");
  }
  // Hexadecimal digits need no quoting in any configuration file.
  std::string password = absl::BytesToHexString(security::SecretRandomBytes(16));
  RETURN_IF_ERROR(
      WritePemFiles({{path, password + "\n", /*is_secret=*/true}}, ExistingFile::kRefuse));
  return password;
}

}  // namespace conclave::tools
