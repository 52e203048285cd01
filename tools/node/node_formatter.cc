#include "tools/node/node_formatter.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/identity/identity.h"
#include "common/network/tls/certificate.h"
#include "common/network/tls/tls_paths.h"
#include "tools/storage/format.h"

namespace conclave::tools {

absl::StatusOr<std::vector<std::string>> NodeFormatter::Format(bool replaces_lost_disk) {
  std::vector<std::string> empty;
  for (const std::string& directory : node_.data_dirs) {
    // The node itself reports an identity that cannot be read.
    if (absl::IsNotFound(ReadIdentity(fs_, directory).status())) empty.push_back(directory);
  }
  if (!replaces_lost_disk && empty.size() < node_.data_dirs.size()) empty.clear();
  if (!empty.empty()) {
    FormatRequest request;
    request.role = node_.role;
    request.node_id = node_.id;
    ASSIGN_OR_RETURN(request.cluster_id, ClusterOfCertificate());
    ASSIGN_OR_RETURN(request.initial_voters, ReadInitialVoters());
    if (!replaces_lost_disk) {
      RETURN_IF_ERROR(CheckIsNew(request.initial_voters));
    } else if (!request.initial_voters.empty()) {
      return MakeError(v1::INVALID_REQUEST, node_.voters_file,
                       " says that this controller is new. Nothing was formatted. If it has run "
                       "before, delete that file. Otherwise leave out --replace-lost-disk");
    }
    for (const std::string& directory : empty) {
      request.directory = directory;
      RETURN_IF_ERROR(FormatStorage(fs_, request, random_).status());
    }
  }
  RETURN_IF_ERROR(RemoveInitialVoters());
  return empty;
}

absl::StatusOr<ClusterId> NodeFormatter::ClusterOfCertificate() const {
  if (node_.security.tls_dir.empty()) {
    return MakeError(v1::INVALID_CONFIG, node_.config_file,
                     " has no tls.dir, so the id of the cluster is unknown. Format "
                     "this node with 'conclave node format-directory'");
  }
  const std::string file = TlsPaths::InDirectory(node_.security.tls_dir).cert_file;
  ASSIGN_OR_RETURN(const auto chain, Certificate::ReadAll(file));
  const CertificateNames names = chain.front().names();
  if (names.node && names.node->role == node_.role && names.node->id == node_.id)
    return names.node->cluster_id;
  return MakeError(v1::INVALID_CONFIG, file, " is the certificate of ", names.ToString(), ", but ",
                   node_.config_file, " is for ", RoleName(node_.role), " ", node_.id,
                   ". Nothing was formatted");
}

absl::StatusOr<std::string> NodeFormatter::ReadInitialVoters() const {
  if (node_.voters_file.empty()) return "";
  ASSIGN_OR_RETURN(const bool exists, fs_.Exists(node_.voters_file));
  if (!exists) return "";
  ASSIGN_OR_RETURN(const std::string text, ReadWholeFile(fs_, node_.voters_file, 1 << 20));
  return std::string(absl::StripAsciiWhitespace(text));
}

absl::Status NodeFormatter::CheckIsNew(const std::string& voters) const {
  const std::string missing = absl::StrCat(RoleName(node_.role), " ", node_.id, " has no data in ",
                                           absl::StrJoin(node_.data_dirs, ", "), ", but ");
  const std::string advice =
      ". Nothing was formatted. If its disk is not mounted, mount it. If the disk is lost, run "
      "'conclave node format --replace-lost-disk'";
  if (node_.role == NodeRole::kController) {
    if (!voters.empty()) return absl::OkStatus();
    return MakeError(
        v1::INVALID_REQUEST, missing, "it is not new: a new one has the file ", node_.voters_file,
        advice, ", start the controller, and run 'conclave quorum replace-voter ", node_.id, "'");
  }
  ASSIGN_OR_RETURN(const bool is_registered, is_registered_());
  if (!is_registered) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, missing, "the cluster knows this broker already", advice,
                   "; the broker then copies its records from the others");
}

absl::Status NodeFormatter::RemoveInitialVoters() {
  ASSIGN_OR_RETURN(const std::string voters, ReadInitialVoters());
  if (voters.empty()) return absl::OkStatus();
  const absl::Status removed = fs_.RemoveFile(node_.voters_file);
  if (removed.ok()) return fs_.SyncDirectory(ParentPath(node_.voters_file));
  return MakeError(v1::STORAGE_ERROR, "the controller is formatted, but ", node_.voters_file,
                   " cannot be deleted. With that file, the controller would found a second quorum "
                   "after the loss of its disk. Delete it, and repeat the command (",
                   removed.message(), ")");
}

}  // namespace conclave::tools
