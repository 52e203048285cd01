#include "common/node/main/node_files_check.h"

#include <glog/logging.h>

#include <optional>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/posix_file_system.h"
#include "common/data/identity/identity.h"
#include "common/data/identity/stored_level.h"
#include "common/network/tls/tls_files.h"
#include "common/network/tls/tls_material.h"
#include "common/network/tls/tls_paths.h"
#include "common/node/security/security_runtime.h"
#include "common/node/tls/node_tls.h"

namespace conclave {
namespace {

// If the directory is formatted, stores the id of its cluster in `name`.
absl::Status CheckDirectory(const std::string& directory, NodeName& name) {
  PosixFileSystem fs;
  if (absl::IsNotFound(ReadIdentity(fs, directory).status())) {
    LOG(WARNING) << directory
                 << " is not formatted, or its disk is not mounted. 'conclave node run' formats "
                    "the directories of a new node";
    return absl::OkStatus();
  }
  ASSIGN_OR_RETURN(const Identity identity, OpenIdentity(fs, directory, name.role, name.id));
  if (!name.cluster_id.IsNone() && name.cluster_id != identity.cluster_id) {
    return MakeError(v1::INVALID_CONFIG, "data.dirs: ", directory,
                     " was formatted for another cluster than the directories before it");
  }
  name.cluster_id = identity.cluster_id;
  return ReadStoredLevel(fs, directory, ThisRelease()).status();
}

// A new node joins the cluster that its certificate names. NodeTls reports a file that is unusable.
ClusterId ClusterOfCertificate(const std::string& tls_dir) {
  const auto files = TlsFiles::Load(TlsPaths::InDirectory(tls_dir));
  const auto node = files.ok() ? (*files)->material()->chain.front().names().node : std::nullopt;
  return node ? node->cluster_id : ClusterId();
}

}  // namespace

absl::Status CheckNodeFiles(NodeRole role, int32_t id, const std::vector<std::string>& data_dirs,
                            const SecurityConfig& security,
                            const std::vector<NodeListener>& listeners) {
  NodeName name{ClusterId(), role, id};
  for (const std::string& directory : data_dirs) RETURN_IF_ERROR(CheckDirectory(directory, name));
  if (name.cluster_id.IsNone() && !security.tls_dir.empty())
    name.cluster_id = ClusterOfCertificate(security.tls_dir);
  RETURN_IF_ERROR(NodeTls::Create(security, name, listeners).status());
  return security.oidc ? security::SecurityRuntime::CheckKeys(*security.oidc) : absl::OkStatus();
}

}  // namespace conclave
