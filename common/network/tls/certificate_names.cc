#include "common/network/tls/certificate_names.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace conclave {
namespace {

constexpr char kUriPrefix[] = "conclave://";

}  // namespace

void CertificateNames::AddUri(std::string_view uri) {
  if (!uri.starts_with(kUriPrefix) || cluster_id()) return;
  const std::vector<std::string> parts =
      absl::StrSplit(std::string(uri.substr(sizeof kUriPrefix - 1)), '/');
  const std::optional<ClusterId> cluster = ClusterId::Parse(parts[0]);
  if (!cluster) return;
  if (parts.size() == 2 && parts[1] == "admin") admin_of = cluster;
  if (parts.size() == 2 && parts[1] == "authority") authority_of = cluster;
  if (parts.size() == 2 && parts[1] == "server") server_of = cluster;
  int32_t id = -1;
  if (parts.size() != 3 || !absl::SimpleAtoi(parts[2], &id)) return;
  if (id < 0 || std::to_string(id) != parts[2]) return;
  for (const NodeRole role : {NodeRole::kBroker, NodeRole::kController}) {
    if (parts[1] == RoleName(role)) node = NodeName{*cluster, role, id};
  }
}

std::optional<ClusterId> CertificateNames::cluster_id() const {
  if (node) return node->cluster_id;
  if (server_of) return server_of;
  return admin_of ? admin_of : authority_of;
}

std::string CertificateNames::Uri() const {
  if (!cluster_id()) return "";
  const std::string prefix = absl::StrCat(kUriPrefix, cluster_id()->ToString(), "/");
  if (node) return absl::StrCat(prefix, RoleName(node->role), "/", node->id);
  if (server_of) return prefix + "server";
  return prefix + (admin_of ? "admin" : "authority");
}

std::string CertificateNames::ToString() const {
  if (!cluster_id())
    return common_name.empty() ? "a subject without a name" : "user " + common_name;
  const std::string cluster = " of cluster " + cluster_id()->ToString();
  if (node) return absl::StrCat(RoleName(node->role), " ", node->id, cluster);
  if (server_of) return "a web server" + cluster;
  return admin_of ? "administrator " + common_name + cluster : "an authority" + cluster;
}

}  // namespace conclave
