#include "tools/cli/cert/certificate_listing.h"

#include <filesystem>

#include "absl/strings/str_join.h"
#include "common/base/error/status_macros.h"
#include "common/network/tls/certificate.h"
#include "common/network/tls/pem_file.h"
#include "common/network/tls/tls_files.h"

namespace conclave::tools {
namespace {

class CertificateListing {
 public:
  absl::Status AddPath(const std::string& path) {
    std::error_code error;
    if (!std::filesystem::is_directory(path, error)) return AddFile(path);
    const TlsPaths paths =
        TlsPaths::InDirectory(path.ends_with('/') ? path.substr(0, path.size() - 1) : path);
    if (!FileExists(paths.cert_file)) return AddFile(paths.ca_file);
    RETURN_IF_ERROR(AddFile(paths.cert_file));
    // The directory of a listener has no authorities.
    if (!FileExists(paths.ca_file))
      return TlsFiles::Load({"", paths.cert_file, paths.key_file}).status();
    RETURN_IF_ERROR(AddFile(paths.ca_file));
    return TlsFiles::Load(paths).status();
  }

  void Print(const Globals& globals) const {
    if (globals.json()) return PrintJson({{"certificates", json_}});
    if (!rows_.empty()) PrintTable({"FILE", "IDENTIFIES", "HOSTS", "EXPIRES", "AUTHORITY"}, rows_);
  }

 private:
  absl::Status AddFile(const std::string& path) {
    ASSIGN_OR_RETURN(const auto certificates, Certificate::ReadAll(path));
    for (const Certificate& certificate : certificates) Add(path, certificate);
    return absl::OkStatus();
  }

  void Add(const std::string& path, const Certificate& certificate) {
    const CertificateNames names = certificate.names();
    const bool is_foreign_authority = certificate.is_authority() && !names.authority_of;
    const std::string identifies = is_foreign_authority ? "an authority" : names.ToString();
    const std::string expires = CertificateTimeText(certificate.not_after());
    const bool has_expired = certificate.not_after() <= CertificateClockNow();
    rows_.push_back({path, identifies, names.hosts.empty() ? "-" : absl::StrJoin(names.hosts, ","),
                     has_expired ? expires + " (expired)" : expires, certificate.issuer()});
    Json hosts = Json::Array();
    for (const std::string& host : names.hosts) hosts.Add(host);
    json_.Add({{"file", path},
               {"identifies", identifies},
               {"subject", certificate.subject()},
               {"issuer", certificate.issuer()},
               {"cluster_id", names.cluster_id() ? Json(names.cluster_id()->ToString()) : Json()},
               {"uri", names.Uri().empty() ? Json() : Json(names.Uri())},
               {"hosts", hosts},
               {"not_before_ms", certificate.not_before().unix_millis()},
               {"not_after_ms", certificate.not_after().unix_millis()}});
  }

  std::vector<std::vector<std::string>> rows_;
  Json json_ = Json::Array();
};

}  // namespace

int ShowCertificates(const Globals& globals, const std::vector<std::string>& paths) {
  CertificateListing listing;
  std::vector<absl::Status> results;
  for (const std::string& path : paths) results.push_back(listing.AddPath(path));
  listing.Print(globals);
  int exit_code = kDone;
  for (const absl::Status& result : results) {
    if (!result.ok()) exit_code = Report(result);
  }
  return exit_code;
}

}  // namespace conclave::tools
