#ifndef CONCLAVE_CLIENT_CONFIG_CREDENTIALS_H_
#define CONCLAVE_CLIENT_CONFIG_CREDENTIALS_H_

#include "absl/status/statusor.h"
#include "client/config/client_config.h"
#include "common/network/transport/client_security.h"

namespace conclave::client {

// Reads the files that `config` names, and returns the settings for a GrpcTransport. The transport
// reloads these files when they change. Errors are INVALID_CONFIG.
absl::StatusOr<ClientSecurity> LoadCredentials(const ClientConfig& config);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONFIG_CREDENTIALS_H_
