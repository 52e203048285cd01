#include "common/network/tls/authority.h"

#include <algorithm>
#include <filesystem>
#include <random>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/tls/certificate.h"
#include "common/network/tls/pem_file.h"
#include "common/network/tls/private_key.h"
#include "common/network/tls/signing.h"
#include "common/network/tls/tls_paths.h"
#include "common/network/tls/trust_store.h"

namespace conclave {
namespace {

// This file in the directory of an authority has the authorities that it replaces.
constexpr char kPreviousFileName[] = "previous.crt";

std::string FileIn(const std::string& directory, const char* name) {
  return directory + "/" + name;
}

WallTime ExpiryAfter(Duration lifetime) {
  return WallTime::FromUnixMillis(CertificateClockNow().unix_millis() + lifetime.milliseconds());
}

absl::StatusOr<std::vector<Certificate>> ReadAuthorities(const std::string& source) {
  std::error_code error;
  const std::string path =
      std::filesystem::is_directory(source, error) ? FileIn(source, kCaFileName) : source;
  ASSIGN_OR_RETURN(auto certificates, Certificate::ReadAll(path));
  if (std::ranges::all_of(certificates, &Certificate::is_authority)) return certificates;
  return MakeError(v1::INVALID_REQUEST, path + " has a certificate that is not an authority");
}

absl::Status CheckHasNoCertificates(const std::string& directory, const char* advice) {
  for (const char* name : {kCaKeyFileName, kCaFileName, kKeyFileName, kCertFileName}) {
    if (!FileExists(FileIn(directory, name))) continue;
    return MakeError(v1::INVALID_REQUEST, FileIn(directory, name), " already exists. ", advice);
  }
  return absl::OkStatus();
}

absl::Status WriteAuthority(const std::string& directory, ClusterId cluster_id, Duration lifetime,
                            const std::vector<Certificate>& previous) {
  RETURN_IF_ERROR(CheckHasNoCertificates(
      directory, "An authority is never overwritten; choose another directory"));
  const PrivateKey key = PrivateKey::Generate();
  // The time tells operators which of two authorities is the newer one. The number makes the name
  // unique, because TLS libraries find an authority by its name.
  const CertificateNames names{
      .common_name = absl::StrCat("Conclave CA ", CertificateTimeText(CertificateClockNow()), " ",
                                  absl::Hex(std::random_device()())),
      .authority_of = cluster_id};
  ASSIGN_OR_RETURN(const Certificate certificate,
                   SignCertificate(names, key, ExpiryAfter(lifetime), nullptr, key));
  std::vector<NewFile> files = {{FileIn(directory, kCaKeyFileName), key.ToPem(), true},
                                {FileIn(directory, kCaFileName), certificate.ToPem()}};
  if (!previous.empty()) files.push_back({FileIn(directory, kPreviousFileName), ToPem(previous)});
  return WritePemFiles(files, ExistingFile::kRefuse);
}

absl::Status CheckCanTrust(const std::string& directory, const TrustStore& trust) {
  const TlsPaths paths = TlsPaths::InDirectory(directory);
  if (FileExists(FileIn(directory, kCaKeyFileName))) {
    return MakeError(
        v1::INVALID_REQUEST,
        directory + " is the directory of an authority; name only those of nodes and clients");
  }
  if (!FileExists(paths.ca_file)) {
    return MakeError(v1::INVALID_REQUEST, directory + " is not a TLS directory: it has no ca.crt");
  }
  if (!FileExists(paths.cert_file)) return absl::OkStatus();
  ASSIGN_OR_RETURN(const auto chain, Certificate::ReadAll(paths.cert_file));
  // The check does not apply to an expired certificate. It is useless already, and its renewal may
  // need the new authority.
  if (chain.front().not_after() <= CertificateClockNow()) return absl::OkStatus();
  const auto purpose =
      chain.front().names().server_of ? TrustStore::Purpose::kServer : TrustStore::Purpose::kClient;
  if (trust.Verify(chain, purpose).ok()) return absl::OkStatus();
  return MakeError(
      v1::INVALID_REQUEST, "none of these authorities has signed ", paths.cert_file,
      ". Keep its authority until 'conclave cert renew' has replaced all certificates");
}

}  // namespace

struct Authority::State {
  // Returns the files of a new key and its certificate. The key is written first. If a renewal is
  // interrupted, the old certificate then still has the names for the next attempt.
  absl::StatusOr<std::vector<NewFile>> Sign(const std::string& target,
                                            const CertificateNames& names,
                                            Duration lifetime) const {
    const PrivateKey new_key = PrivateKey::Generate();
    ASSIGN_OR_RETURN(
        const Certificate signed_certificate,
        SignCertificate(names, new_key, std::min(ExpiryAfter(lifetime), certificate.not_after()),
                        &certificate, key));
    return std::vector<NewFile>{{FileIn(target, kKeyFileName), new_key.ToPem(), true},
                                {FileIn(target, kCertFileName), signed_certificate.ToPem()}};
  }

  absl::Status Issue(const std::string& target, const CertificateNames& names,
                     Duration lifetime) const {
    RETURN_IF_ERROR(CheckHasNoCertificates(
        target, "Choose another directory, or replace a certificate with 'conclave cert renew'"));
    ASSIGN_OR_RETURN(auto files, Sign(target, names, lifetime));
    files.push_back({FileIn(target, kCaFileName), certificate.ToPem()});
    return WritePemFiles(files, ExistingFile::kRefuse);
  }

  std::string directory;
  Certificate certificate;
  PrivateKey key;
  ClusterId cluster_id;
  // This authority and those that it replaces.
  std::vector<Certificate> signers;
};

Authority::Authority(std::shared_ptr<const State> state) : state_(std::move(state)) {}

absl::StatusOr<Authority> Authority::Create(const std::string& directory, ClusterId cluster_id,
                                            Duration lifetime) {
  RETURN_IF_ERROR(WriteAuthority(directory, cluster_id, lifetime, {}));
  return Open(directory);
}

absl::StatusOr<Authority> Authority::CreateSuccessor(const std::string& directory,
                                                     const std::string& previous,
                                                     Duration lifetime) {
  ASSIGN_OR_RETURN(const auto authorities, ReadAuthorities(previous));
  const std::optional<ClusterId> cluster_id = authorities.front().names().authority_of;
  if (!cluster_id)
    return MakeError(v1::INVALID_REQUEST,
                     previous + " was not created by 'conclave cert authority'");
  RETURN_IF_ERROR(WriteAuthority(directory, *cluster_id, lifetime, authorities));
  return Open(directory);
}

absl::StatusOr<Authority> Authority::Open(const std::string& directory) {
  const std::string key_file = FileIn(directory, kCaKeyFileName);
  const std::string ca_file = FileIn(directory, kCaFileName);
  if (!FileExists(key_file)) {
    return MakeError(v1::INVALID_REQUEST, directory +
                                              " is not the directory of an authority: it has no "
                                              "ca.key. 'conclave cert authority' creates one");
  }
  ASSIGN_OR_RETURN(const std::string key_pem, ReadPemFile(key_file));
  ASSIGN_OR_RETURN(const PrivateKey key, PrivateKey::Parse(key_pem, key_file));
  ASSIGN_OR_RETURN(const auto certificates, Certificate::ReadAll(ca_file));
  const Certificate& own = certificates.front();
  const std::optional<ClusterId> cluster_id = own.names().authority_of;
  if (!cluster_id || !own.BelongsTo(key)) {
    return MakeError(v1::INVALID_CONFIG, ca_file, " and ", key_file,
                     " are not a pair that 'conclave cert authority' has created");
  }
  RETURN_IF_ERROR(own.CheckDates(ca_file));
  std::vector<Certificate> signers;
  if (const std::string previous = FileIn(directory, kPreviousFileName); FileExists(previous)) {
    ASSIGN_OR_RETURN(signers, Certificate::ReadAll(previous));
  }
  signers.push_back(own);
  return Authority(std::make_shared<State>(State{directory, own, key, *cluster_id, signers}));
}

ClusterId Authority::cluster_id() const { return state_->cluster_id; }

absl::Status Authority::IssueNode(const std::string& directory, NodeRole role, int32_t id,
                                  const std::vector<std::string>& hosts, Duration lifetime) const {
  if (id < 0 || hosts.empty())
    return MakeError(v1::INVALID_REQUEST, "a node needs an id of 0 or more, and at least one host");
  return state_->Issue(directory,
                       {.common_name = absl::StrCat(RoleName(role), "-", id),
                        .node = NodeName{cluster_id(), role, id},
                        .hosts = hosts},
                       lifetime);
}

absl::Status Authority::IssueClient(const std::string& directory, const std::string& user,
                                    Duration lifetime) const {
  return state_->Issue(directory, {.common_name = user}, lifetime);
}

absl::Status Authority::IssueAdmin(const std::string& directory, const std::string& user,
                                   Duration lifetime) const {
  return state_->Issue(directory, {.common_name = user, .admin_of = cluster_id()}, lifetime);
}

absl::Status Authority::IssueServer(const std::string& directory,
                                    const std::vector<std::string>& hosts,
                                    Duration lifetime) const {
  if (hosts.empty()) return MakeError(v1::INVALID_REQUEST, "a web server needs at least one host");
  return state_->Issue(
      directory, {.common_name = "Conclave web server", .server_of = cluster_id(), .hosts = hosts},
      lifetime);
}

absl::Status Authority::Renew(const std::string& directory, const std::vector<std::string>& hosts,
                              Duration lifetime) const {
  const TlsPaths paths = TlsPaths::InDirectory(directory);
  ASSIGN_OR_RETURN(const auto chain, Certificate::ReadAll(paths.cert_file));
  ASSIGN_OR_RETURN(const auto trusted, Certificate::ReadAll(paths.ca_file));
  // Without this check, a user could submit a self-signed certificate with the names of an
  // administrator.
  const auto has_signed = [&](const Certificate& signer) {
    return chain.front().IsSignedBy(signer);
  };
  if (chain.front().is_authority() || std::ranges::none_of(state_->signers, has_signed)) {
    return MakeError(
        v1::INVALID_REQUEST, paths.cert_file, " was not issued by the authority in ",
        state_->directory,
        " or by the one that it replaces. Use its own authority, or create a new certificate");
  }
  if (std::ranges::find(trusted, state_->certificate) == trusted.end()) {
    return MakeError(v1::INVALID_REQUEST, paths.ca_file, " does not contain the authority in ",
                     state_->directory,
                     ". First let all nodes and clients trust both authorities, with 'conclave "
                     "cert trust'");
  }
  CertificateNames names = chain.front().names();
  if (!hosts.empty() && !names.node && !names.server_of) {
    return MakeError(
        v1::INVALID_REQUEST,
        paths.cert_file + " belongs to a client; only nodes and web servers have hosts");
  }
  if (!hosts.empty()) names.hosts = hosts;
  ASSIGN_OR_RETURN(const auto files, state_->Sign(directory, names, lifetime));
  return WritePemFiles(files, ExistingFile::kReplace);
}

absl::Status TrustAuthorities(const std::vector<std::string>& directories,
                              const std::vector<std::string>& authorities) {
  std::vector<Certificate> all;
  for (const std::string& source : authorities) {
    ASSIGN_OR_RETURN(const auto certificates, ReadAuthorities(source));
    for (const Certificate& each : certificates) {
      if (std::ranges::find(all, each) == all.end()) all.push_back(each);
    }
  }
  const TrustStore trust(all);
  std::vector<NewFile> files;
  for (const std::string& directory : directories) {
    RETURN_IF_ERROR(CheckCanTrust(directory, trust));
    files.push_back({FileIn(directory, kCaFileName), ToPem(all)});
  }
  return WritePemFiles(files, ExistingFile::kReplace);
}

}  // namespace conclave
