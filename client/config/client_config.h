#ifndef CONCLAVE_CLIENT_CONFIG_CLIENT_CONFIG_H_
#define CONCLAVE_CLIENT_CONFIG_CLIENT_CONFIG_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace conclave::client {

// How a client connects to a cluster and logs in. It comes from a credentials file, which the
// command line and the Python package read, too (docs/client.md), or a program sets the fields.
// An empty string means that a field is not set. The default connects without TLS and without a
// login.
struct ClientConfig {
  // The bootstrap addresses, as host:port. They are used if the program passes none.
  std::vector<std::string> bootstrap = {};
  // Whether to use TLS. nullopt: use TLS if `ca_file` or a login is set.
  std::optional<bool> tls = std::nullopt;
  // The CA certificates that verify the servers, in PEM format. Empty: the CA certificates of the
  // operating system.
  std::string ca_file = {};
  // A login with a client certificate and its key, in PEM format.
  std::string cert_file = {};
  std::string key_file = {};
  // A login with a password. `password` is for programs; a credentials file cannot set it.
  std::string user = {};
  std::string password_file = {};
  std::string password = {};
  // A login with an OIDC token. `token` is for programs; a credentials file cannot set it.
  std::string token_file = {};
  std::string token = {};
  // The name of the client for quotas, in printable ASCII.
  std::string client_id = {};
  // Returns the IP address of the original client, for the audit log, like X-Forwarded-For. Only a
  // gateway sets this function. It is called for each call, on any thread.
  std::function<std::string()> forwarded_for = nullptr;

  bool UsesTls() const;
};

// Returns INVALID_CONFIG if the fields contradict each other. It reads no files.
absl::Status CheckClientConfig(const ClientConfig& config);

// Returns the value of $CONCLAVE_CLIENT_CONFIG; empty if it is not set.
std::string ClientConfigPathFromEnvironment();
// Returns conclave/client.toml in $XDG_CONFIG_HOME or ~/.config; empty if that file does not exist.
std::string UserClientConfigPath();

// Reads and checks the credentials file at `path`. Without a path, it reads the file from
// ClientConfigPathFromEnvironment() or else UserClientConfigPath(), or returns the default if there
// is none. Errors are INVALID_CONFIG.
absl::StatusOr<ClientConfig> LoadClientConfig(std::string path = "");

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_CONFIG_CLIENT_CONFIG_H_
