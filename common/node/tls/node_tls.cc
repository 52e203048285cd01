#include "common/node/tls/node_tls.h"

#include <glog/logging.h>
#include <pthread.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/listener.h"
#include "common/network/tls/tls_material.h"
#include "common/node/tls/node_checks.h"
#include "common/node/tls/tls_metrics.h"

namespace conclave {
namespace {

using FilesByListener = std::map<std::string, std::shared_ptr<TlsFiles>>;

// Returns the authority whose expiry matters: the one that has signed `own`, or else the one that
// lasts longest. An old authority that remains after a rotation therefore raises no alarm.
const Certificate& DecisiveAuthority(const std::vector<Certificate>& authorities,
                                     const Certificate& own) {
  return *std::ranges::max_element(authorities, {}, [&](const Certificate& authority) {
    return std::pair(own.IsSignedBy(authority), authority.not_after());
  });
}

// Returns the certificate that decides when a file expires, by the path of the file.
std::map<std::string, Certificate> CertificatesInUse(const FilesByListener& files_by_listener) {
  std::map<std::string, Certificate> certificates;
  for (const auto& [listener, files] : files_by_listener) {
    const auto material = files->material();
    const TlsPaths& paths = files->paths();
    certificates.emplace(paths.cert_file,
                         *std::ranges::min_element(material->chain, {}, &Certificate::not_after));
    if (listener != kDefaultListener) continue;
    certificates.emplace(paths.ca_file,
                         DecisiveAuthority(material->authorities, material->chain.back()));
    if (material->client_authorities.empty()) continue;
    certificates.emplace(paths.client_ca_file,
                         DecisiveAuthority(material->client_authorities, material->chain.back()));
  }
  return certificates;
}

int64_t SecondsBetween(WallTime from, WallTime to) {
  return (to.unix_millis() - from.unix_millis()) / 1000;
}

void LogFilesInUse(const TlsFiles& files) {
  const auto material = files.material();
  LOG(INFO) << "TLS uses " << files.paths().cert_file << ", which expires at "
            << CertificateTimeText(material->chain.front().not_after()) << "; authorities in "
            << files.paths().ca_file << ": " << material->authorities.size();
}

void WarnOfExpiry(const FilesByListener& files) {
  for (const auto& [path, certificate] : CertificatesInUse(files)) {
    const int64_t lifetime = SecondsBetween(certificate.not_before(), certificate.not_after());
    if (SecondsBetween(CertificateClockNow(), certificate.not_after()) >
        std::min<int64_t>(30 * 24 * 3600, lifetime / 4))
      continue;
    LOG(WARNING) << "the certificate in " << path << " is only valid until "
                 << CertificateTimeText(certificate.not_after())
                 << "; replace it (see 'conclave cert --help')";
  }
}

}  // namespace

absl::StatusOr<std::unique_ptr<NodeTls>> NodeTls::Create(
    const SecurityConfig& config, const NodeName& node,
    const std::vector<NodeListener>& listeners) {
  RETURN_IF_ERROR(CheckListeners(config, listeners));
  std::unique_ptr<NodeTls> tls(new NodeTls(config));
  if (config.tls_dir.empty()) return tls;
  RETURN_IF_ERROR(tls->Load(node, listeners));
  tls->thread_ = std::thread(&NodeTls::ReloadEverySecond, tls.get());
  return tls;
}

absl::Status NodeTls::Load(const NodeName& node, const std::vector<NodeListener>& listeners) {
  std::map<std::string, std::vector<NodeListener>> users;
  for (const NodeListener& listener : listeners) {
    if (config_.sasl_plaintext_listeners.contains(listener.name)) continue;
    users[config_.listener_tls_dirs.contains(listener.name) ? listener.name : kDefaultListener]
        .push_back(listener);
  }
  for (const auto& [name, served] : users) {
    const bool is_default = name == kDefaultListener;
    TlsPaths paths =
        TlsPaths::InDirectory(is_default ? config_.tls_dir : config_.listener_tls_dirs.at(name));
    paths.ca_file = TlsPaths::InDirectory(config_.tls_dir).ca_file;
    paths.client_ca_file = config_.client_ca_file;
    const auto check = [is_default, paths, node, served = served](const TlsMaterial& material) {
      if (is_default) RETURN_IF_ERROR(CheckNodeCertificate(material, paths, node));
      return CheckHosts(material, paths, served);
    };
    auto files = TlsFiles::Load(paths, check);
    if (is_default && CauseOf(files.status()) == v1::Error::FILE_UNREADABLE) {
      return MakeError(
          v1::INVALID_CONFIG, files.status().message(),
          ". tls.dir needs the files ca.crt, tls.crt and tls.key from 'conclave cert node'");
    }
    ASSIGN_OR_RETURN(files_[name], std::move(files));
    LogFilesInUse(*files_[name]);
  }
  return absl::OkStatus();
}

NodeTls::~NodeTls() {
  {
    const MutexLock lock(mutex_);
    is_stopping_ = true;
    stop_.NotifyAll();
  }
  if (thread_.joinable()) thread_.join();
}

void NodeTls::ReloadEverySecond() {
  pthread_setname_np(pthread_self(), "tls-reload");
  const MutexLock lock(mutex_);
  for (int64_t seconds = 0; !is_stopping_; ++seconds) {
    if (seconds % 3600 == 0) WarnOfExpiry(files_);
    stop_.WaitFor(mutex_, std::chrono::seconds(1));
    for (const auto& [listener, files] : files_) {
      const uint64_t version = files->version();
      files->Reload();
      if (files->version() != version) LogFilesInUse(*files);
    }
  }
}

ServerOptions NodeTls::OptionsFor(const std::string& listener) const {
  if (files_.empty()) return {};
  if (config_.sasl_plaintext_listeners.contains(listener)) {
    return {.needs_login_without_tls = !config_.insecure,
            .connections_per_second = config_.connections_per_second};
  }
  return {.tls = files_.at(files_.contains(listener) ? listener : kDefaultListener),
          .accepts_plain_text = config_.insecure,
          .connections_per_second = config_.connections_per_second};
}

ClientSecurity NodeTls::client_security() const {
  return {.tls = OptionsFor(kDefaultListener).tls, .allows_plain_text = config_.insecure};
}

void NodeTls::Describe(v1::NodeSecurity& security) const {
  for (const std::string& listener : config_.sasl_plaintext_listeners)
    security.add_sasl_plaintext_listeners(listener);
  for (const auto& [path, certificate] : CertificatesInUse(files_)) {
    v1::CertificateExpiry& expiry = *security.add_certificates();
    expiry.set_path(path);
    expiry.set_remaining_seconds(SecondsBetween(CertificateClockNow(), certificate.not_after()));
    expiry.set_lifetime_seconds(SecondsBetween(certificate.not_before(), certificate.not_after()));
  }
  std::set<std::string> authorities;
  if (!files_.empty()) {
    const auto material = files_.at(kDefaultListener)->material();
    for (const Certificate& authority : material->authorities)
      authorities.insert(
          absl::StrCat(authority.subject(), " of ", CertificateTimeText(authority.not_before())));
  }
  for (const std::string& authority : authorities) security.add_authorities(authority);
  // All listeners report the same problem of ca.crt.
  std::set<std::string> problems;
  for (const auto& [listener, files] : files_) problems.insert(files->problem());
  for (const std::string& problem : problems) {
    if (!problem.empty()) security.add_file_problems(problem);
  }
}

void NodeTls::AddMetrics(MetricSamples& samples) const {
  if (files_.empty()) return;
  const bool is_reload_failing =
      std::ranges::any_of(files_, [](const auto& each) { return !each.second->problem().empty(); });
  AddTlsMetrics(CertificatesInUse(files_), is_reload_failing, samples);
}

}  // namespace conclave
