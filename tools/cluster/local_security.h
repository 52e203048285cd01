#ifndef CONCLAVE_TOOLS_CLUSTER_LOCAL_SECURITY_H_
#define CONCLAVE_TOOLS_CLUSTER_LOCAL_SECURITY_H_

#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/config/client_config.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "tools/cluster/local_node.h"

namespace conclave::tools {

// The certificate authority and the credentials of a local cluster that was created with --secure.
// They are in the folder `security` of the cluster's directory, which only its owner can enter.
class LocalSecurity {
 public:
  static constexpr char kAdminUser[] = "admin";

  // `cluster` is the directory of the cluster, as an absolute path.
  explicit LocalSecurity(const std::string& cluster) : folder_(JoinPath(cluster, "security")) {}

  const std::string& folder() const { return folder_; }

  // Returns true if the cluster was created with --secure.
  bool Exists() const;
  // Creates the CA, the certificates of the nodes and of the administrator, and the
  // password of the user `admin`.
  absl::Status Create(ClusterId cluster_id, const std::vector<LocalNode>& nodes) const;
  // Creates the certificate of a node that is added later.
  absl::Status AddNode(const LocalNode& node) const;

  // Returns true if the user `admin` must still be created. It stays true until MarkAdminCreated(),
  // even if the first start is interrupted.
  bool MustCreateAdmin() const;
  absl::Status MarkAdminCreated() const;

  // Writes client.toml, kafka.properties and kcat.conf. The last two contain the path of the
  // cluster's directory, which may be moved, so each start writes them again. The arguments are
  // lists of host:port.
  absl::Status WriteClientFiles(const std::string& bootstrap,
                                const std::string& kafka_bootstrap) const;

  // The login with the administrator's certificate. It works even if the user `admin` or its ACLs
  // were changed.
  client::ClientConfig CertificateLogin() const;
  // The login of the user `admin` with its password.
  client::ClientConfig PasswordLogin() const;

  std::string authority_dir() const { return JoinPath(folder_, "authority"); }
  std::string ca_file() const { return JoinPath(folder_, "admin/ca.crt"); }
  std::string password_file() const { return JoinPath(folder_, "admin.password"); }
  std::string client_config_file() const { return JoinPath(folder_, "client.toml"); }
  std::string kafka_properties_file() const { return JoinPath(folder_, "kafka.properties"); }
  std::string kcat_config_file() const { return JoinPath(folder_, "kcat.conf"); }

 private:
  std::string admin_dir() const { return JoinPath(folder_, "admin"); }
  std::string pending_file() const { return JoinPath(folder_, "admin.pending"); }

  std::string folder_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_LOCAL_SECURITY_H_
