#include "tools/node/prepared_cluster.h"

#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/file_system.h"
#include "common/network/tls/authority.h"
#include "common/network/tls/pem_file.h"
#include "tools/node/node_files.h"

namespace conclave::tools {
namespace {

absl::Status CreateEmptyDirectory(const std::string& directory) {
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (!error) {
    for (const auto& entry : std::filesystem::directory_iterator(directory, error)) {
      if (entry.path().filename() == "lost+found") continue;
      return MakeError(v1::INVALID_REQUEST, directory,
                       " is not empty. Nothing was changed, because it may "
                       "have the keys of a cluster. Choose another directory");
    }
  }
  if (!error) return absl::OkStatus();
  return MakeError(v1::STORAGE_ERROR, "cannot use the directory ", directory, ": ",
                   error.message());
}

std::string DrawInitialVoters(const ClusterPlan& plan, Random& random) {
  std::string text;
  for (const PlannedNode& node : plan.nodes()) {
    if (node.role != NodeRole::kController) continue;
    const uint64_t high = random.Next();
    absl::StrAppend(&text, text.empty() ? "" : ",", node.id, "@", ToString(node.grpc), "#",
                    DirectoryId::FromRandom(high, random.Next()).ToString());
  }
  return text + "\n";
}

// Writes the folders of one cluster, and remembers them, so that it can remove them again.
class FolderWriter {
 public:
  FolderWriter(const std::string& directory, const ClusterPlan& plan)
      : directory_(directory), plan_(plan) {}

  absl::Status Write(ClusterId id, const std::string& voters,
                     const std::vector<std::string>& extra_hosts) {
    ASSIGN_OR_RETURN(const std::string folder, NewFolder(kAuthorityFolder));
    ASSIGN_OR_RETURN(const Authority authority, Authority::Create(folder, id));
    for (const PlannedNode& node : plan_.nodes())
      RETURN_IF_ERROR(WriteNode(authority, node, voters, extra_hosts));
    return WriteAdmin(authority);
  }

  void RemoveFolders() {
    std::error_code ignored;
    for (const std::string& folder : folders_) std::filesystem::remove_all(folder, ignored);
  }

 private:
  absl::StatusOr<std::string> NewFolder(const std::string& name) {
    const std::string folder = JoinPath(directory_, name);
    if (mkdir(folder.c_str(), 0700) == 0) return folders_.emplace_back(folder);
    return MakeError(v1::STORAGE_ERROR, "cannot create ", folder, ": ", std::strerror(errno));
  }

  absl::Status WriteNode(const Authority& authority, const PlannedNode& node,
                         const std::string& voters, const std::vector<std::string>& extra_hosts) {
    ASSIGN_OR_RETURN(const std::string folder, NewFolder(node.name()));
    std::vector<std::string> hosts = {node.grpc.host};
    std::vector<NewFile> files = {
        {JoinPath(folder, ConfigFileName(node.role)), plan_.ConfigurationOf(node)}};
    if (node.role == NodeRole::kBroker) {
      hosts.insert(hosts.end(), extra_hosts.begin(), extra_hosts.end());
    } else {
      files.push_back({JoinPath(folder, kVotersFileName), voters});
    }
    RETURN_IF_ERROR(
        authority.IssueNode(JoinPath(folder, TlsFolderName(node.role)), node.role, node.id, hosts));
    return WritePemFiles(files, ExistingFile::kRefuse);
  }

  absl::Status WriteAdmin(const Authority& authority) {
    ASSIGN_OR_RETURN(const std::string folder, NewFolder(kAdminFolder));
    RETURN_IF_ERROR(authority.IssueAdmin(folder, "admin"));
    const std::string text = absl::StrCat(
        kCertificateCredentials, "bootstrap = ", plan_.AddressList(NodeRole::kBroker), "\n");
    return WritePemFiles({{JoinPath(folder, "client.toml"), text, /*is_secret=*/true}},
                         ExistingFile::kRefuse);
  }

  const std::string& directory_;
  const ClusterPlan& plan_;
  std::vector<std::string> folders_;
};

}  // namespace

absl::StatusOr<ClusterId> WritePreparedCluster(const std::string& directory,
                                               const ClusterPlan& plan,
                                               const std::vector<std::string>& extra_hosts,
                                               Random& random) {
  RETURN_IF_ERROR(CreateEmptyDirectory(directory));
  const uint64_t high = random.Next();
  const ClusterId id = ClusterId::FromRandom(high, random.Next());
  FolderWriter writer(directory, plan);
  const absl::Status written = writer.Write(id, DrawInitialVoters(plan, random), extra_hosts);
  if (written.ok()) return id;
  writer.RemoveFolders();
  return written;
}

}  // namespace conclave::tools
