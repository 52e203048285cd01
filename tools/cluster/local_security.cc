#include "tools/cluster/local_security.h"

#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "client/config/secret_file.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/tls/authority.h"
#include "common/network/tls/pem_file.h"
#include "common/network/tls/tls_paths.h"
#include "tools/cluster/password_file.h"

namespace conclave::tools {
namespace {

absl::Status CannotChange(const std::string& path) {
  return MakeError(v1::STORAGE_ERROR, "cannot change ", path, ": ", std::strerror(errno));
}

absl::Status ReplacePrivateFile(const std::string& path, const std::string& text) {
  return WritePemFiles({{path, "# Each 'conclave cluster start' writes this file again.\n" + text,
                         /*is_secret=*/true}},
                       ExistingFile::kReplace);
}

// Returns the entry for the password in sasl.jaas.config. The parser of the properties and the
// parser of JAAS each remove one level of backslashes.
std::string JaasPassword(const std::string& password) {
  return absl::StrCat("password=\"",
                      absl::StrReplaceAll(password, {{R"(\)", R"(\\\\)"}, {"\"", R"(\\")"}}), "\"");
}

absl::Status IssueCertificate(const Authority& authority, const LocalNode& node) {
  std::vector<std::string> hosts = {node.listener->host};
  if (hosts.front() == "127.0.0.1") hosts.push_back("localhost");
  return authority.IssueNode(JoinPath(node.folder, kTlsFolder), node.role, node.id, hosts);
}

}  // namespace

bool LocalSecurity::Exists() const { return FileExists(folder_); }

absl::Status LocalSecurity::Create(ClusterId cluster_id,
                                   const std::vector<LocalNode>& nodes) const {
  if (mkdir(folder_.c_str(), 0700) != 0) return CannotChange(folder_);
  ASSIGN_OR_RETURN(const Authority authority, Authority::Create(authority_dir(), cluster_id));
  for (const LocalNode& node : nodes) RETURN_IF_ERROR(IssueCertificate(authority, node));
  RETURN_IF_ERROR(authority.IssueAdmin(admin_dir(), kAdminUser));
  RETURN_IF_ERROR(CreatePasswordFile(password_file()).status());
  return WritePemFiles({{pending_file(), "The next start creates the user admin.\n"}},
                       ExistingFile::kRefuse);
}

absl::Status LocalSecurity::AddNode(const LocalNode& node) const {
  ASSIGN_OR_RETURN(const Authority authority, Authority::Open(authority_dir()));
  return IssueCertificate(authority, node);
}

bool LocalSecurity::MustCreateAdmin() const { return FileExists(pending_file()); }

absl::Status LocalSecurity::MarkAdminCreated() const {
  return std::remove(pending_file().c_str()) == 0 ? absl::OkStatus() : CannotChange(pending_file());
}

absl::Status LocalSecurity::WriteClientFiles(const std::string& bootstrap,
                                             const std::string& kafka_bootstrap) const {
  // The owner may have deleted the user and its password file.
  if (!FileExists(password_file())) return absl::OkStatus();
  ASSIGN_OR_RETURN(const std::string password, client::ReadSecret(password_file()));
  RETURN_IF_ERROR(ReplacePrivateFile(
      client_config_file(),
      absl::StrCat("bootstrap = \"", bootstrap, "\"\nca.file = \"admin/ca.crt\"\nuser = \"",
                   kAdminUser, "\"\npassword.file = \"admin.password\"\n")));
  const std::string both =
      absl::StrCat("bootstrap.servers=", kafka_bootstrap,
                   "\nsecurity.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-256\n");
  RETURN_IF_ERROR(ReplacePrivateFile(
      kafka_properties_file(),
      absl::StrCat(both, "ssl.truststore.type=PEM\nssl.truststore.location=", ca_file(),
                   "\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule "
                   "required username=\"",
                   kAdminUser, "\" ", JaasPassword(password), ";\n")));
  return ReplacePrivateFile(kcat_config_file(), absl::StrCat(both, "ssl.ca.location=", ca_file(),
                                                             "\nsasl.username=", kAdminUser,
                                                             "\nsasl.password=", password, "\n"));
}

client::ClientConfig LocalSecurity::CertificateLogin() const {
  const TlsPaths paths = TlsPaths::InDirectory(admin_dir());
  return {.ca_file = paths.ca_file, .cert_file = paths.cert_file, .key_file = paths.key_file};
}

client::ClientConfig LocalSecurity::PasswordLogin() const {
  return {.ca_file = ca_file(), .user = kAdminUser, .password_file = password_file()};
}

}  // namespace conclave::tools
