#include "common/node/security/security_runtime.h"

#include <glog/logging.h>

#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/private_files.h"
#include "common/network/http_client/curl_client.h"
#include "common/node/security/file_key_source.h"
#include "common/node/security/issuer_key_source.h"

namespace conclave::security {
namespace {

constexpr size_t kPeriodsOfMinute = 6;

constexpr Metric kInsecure{"conclave_security_insecure", MetricType::kGauge,
                           "1 if the node has security.insecure=true, otherwise 0."};
constexpr Metric kFailedLogins{
    "conclave_failed_logins_total", MetricType::kCounter,
    "The number of logins with a certificate, a password or a token that have failed."};
constexpr Metric kDenials{"conclave_denials_total", MetricType::kCounter,
                          "The number of times that a client lacked a login or a permission, also "
                          "if the node only logs that."};
constexpr Metric kThrottled{
    "conclave_throttled_requests_total", MetricType::kCounter,
    "The number of requests after which a client was over its quota, by kind: produce, fetch, "
    "request or connection."};
constexpr Metric kRefusedByQuota{
    "conclave_quota_refused_connections_total", MetricType::kCounter,
    "The number of Kafka connections that were closed because their address was over its quota."};
constexpr Metric kTrackedClients{"conclave_tracked_clients", MetricType::kGauge,
                                 "The number of entries in the broker's table of clients."};
constexpr Metric kEvictedClients{
    "conclave_evicted_clients_total", MetricType::kCounter,
    "The number of small clients that the broker has evicted from its full table of clients."};
constexpr Metric kLostAudit{"conclave_audit_lost_lines_total", MetricType::kCounter,
                            "The number of lines that the node could not write to its audit log."};
constexpr Metric kKeysFailing{
    "conclave_oidc_keys_failing", MetricType::kGauge,
    "1 if the node cannot fetch, read or store the keys of the OIDC provider, otherwise 0."};
constexpr Metric kKeysRemaining{"conclave_oidc_keys_remaining_seconds", MetricType::kGauge,
                                "The time for which the fetched keys of the OIDC provider stay "
                                "valid without the provider. Only nodes that fetch keys have it."};
constexpr const Metric* kSecurityMetrics[] = {
    &kInsecure,       &kFailedLogins,   &kDenials,   &kThrottled,   &kRefusedByQuota,
    &kTrackedClients, &kEvictedClients, &kLostAudit, &kKeysFailing, &kKeysRemaining};

std::unique_ptr<KeySource> NewKeySource(const OidcConfig& config, const std::string& data_dir,
                                        const Clock& clock) {
  if (!config.keys_file.empty()) return std::make_unique<FileKeySource>(config);
  return std::make_unique<IssuerKeySource>(config, data_dir,
                                           std::make_unique<CurlClient>(config.ca_file), clock);
}

}  // namespace

std::span<const Metric* const> SecurityMetrics() { return kSecurityMetrics; }

SecurityRuntime::SecurityRuntime(const SecurityConfig& config, const NodeName& node,
                                 const std::string& data_dir, const Clock& clock)
    : config_(config), hashing_(clock, {.name = "passwords"}), files_(clock, {.name = "audit"}) {
  if (!config.audit_file.empty()) {
    audit_file_.emplace(config.audit_file, files_);
    audit_.emplace(
        absl::StrCat(RoleName(node.role), "-", node.id), clock,
        [this](const std::string& line, bool is_change) { audit_file_->Append(line, is_change); });
  }
  if (config.oidc) keys_ = NewKeySource(*config.oidc, data_dir, clock);
  gate_ = std::make_shared<NodeGate>(NodeGate::Options{config.mode(), node.cluster_id, hashing_,
                                                       audit_ ? &*audit_ : nullptr,
                                                       keys_ ? &keys_->verifier() : nullptr});
}

absl::StatusOr<std::unique_ptr<SecurityRuntime>> SecurityRuntime::Start(
    const SecurityConfig& config, const NodeName& node, const std::vector<std::string>& data_dirs,
    const Clock& clock) {
  std::unique_ptr<SecurityRuntime> runtime(
      new SecurityRuntime(config, node, data_dirs.at(0), clock));
  for (const std::string& data_dir : data_dirs) {
    if (!config.tls_dir.empty()) CloseToOthers(data_dir);
  }
  if (runtime->audit_file_) {
    RETURN_IF_ERROR(runtime->audit_file_->Open());
    runtime->EndPeriodLater();
  }
  if (runtime->keys_) {
    RETURN_IF_ERROR(runtime->keys_->Start());
    runtime->WatchKeys();
  }
  LOG_IF(WARNING, config.insecure)
      << "security.insecure is set, so whoever reaches this node can read and delete everything";
  return runtime;
}

SecurityRuntime::~SecurityRuntime() {
  Stop();
  if (!audit_) return;
  audit_->EndPeriod();
  audit_file_->Flush();
}

void SecurityRuntime::Stop() {
  hashing_.Stop();
  files_.Stop();
}

absl::Status SecurityRuntime::CheckKeys(const OidcConfig& config) {
  return config.keys_file.empty() ? IssuerKeySource::Check(config) : FileKeySource(config).Start();
}

void SecurityRuntime::WatchKeys() {
  files_.PostAfter(Duration::Seconds(1), [this] {
    keys_->Poll();
    WatchKeys();
  });
}

void SecurityRuntime::EndPeriodLater() {
  files_.PostAfter(AuditLog::kPeriod, [this] {
    audit_->EndPeriod();
    audit_file_->Flush();
    const MutexLock lock(mutex_);
    earlier_denials_.push_back(gate_->shared().denials);
    if (earlier_denials_.size() > kPeriodsOfMinute) earlier_denials_.pop_front();
    EndPeriodLater();
  });
}

Monitoring::Protection SecurityRuntime::MonitoringProtection() {
  if (gate_->mode() == SecurityConfig::Mode::kOpen) return Monitoring::Protection::AllowAll();
  const auto check = [this](absl::StatusOr<RequestContext> client) -> absl::Status {
    static const auto* const kRule = new MethodRule(MethodRule::AnyUser("metrics"));
    RETURN_IF_ERROR(client.status());
    const std::shared_ptr<CallGuard> guard = gate_->GuardOf(*kRule, *client);
    RETURN_IF_ERROR(guard->CheckCall());
    return guard->Check(v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_CLUSTER, "");
  };
  return {.authorize =
              [this, check](const HttpRequest& request, std::function<void(absl::Status)> done) {
                gate_->Admit(
                    request.proof, "", {.listener = "http", .peer = request.peer}, hashing_,
                    [check, done = std::move(done)](absl::StatusOr<RequestContext> client) {
                      done(check(std::move(client)));
                    });
              },
          .hides_reasons = gate_->mode() == SecurityConfig::Mode::kEnforced};
}

void SecurityRuntime::Describe(v1::NodeSecurity& security) const {
  security.set_is_insecure(config_.insecure);
  security.set_has_tls(!config_.tls_dir.empty());
  const absl::Status audit_problem = audit_file_ ? audit_file_->problem() : absl::OkStatus();
  const MutexLock lock(mutex_);
  if (config_.insecure)
    security.set_would_deny(
        static_cast<int64_t>(gate_->shared().denials - earlier_denials_.front()));
  if (keys_) keys_->Describe(security);
  if (!audit_problem.ok())
    security.add_file_problems(ToValidUtf8(std::string(audit_problem.message())));
}

void SecurityRuntime::AddMetrics(MetricSamples& samples) const {
  const SecurityContext& shared = gate_->shared();
  samples.Add(kInsecure, config_.insecure ? 1 : 0);
  samples.Add(kFailedLogins, static_cast<double>(shared.failed_logins));
  samples.Add(kDenials, static_cast<double>(shared.denials));
  samples.Add(kThrottled, static_cast<double>(shared.throttled_produces), {{"kind", "produce"}});
  samples.Add(kThrottled, static_cast<double>(shared.throttled_fetches), {{"kind", "fetch"}});
  samples.Add(kThrottled, static_cast<double>(shared.throttled_requests), {{"kind", "request"}});
  samples.Add(kThrottled, static_cast<double>(shared.throttled_connections),
              {{"kind", "connection"}});
  samples.Add(kRefusedByQuota, static_cast<double>(shared.refused_connections));
  samples.Add(kTrackedClients, static_cast<double>(shared.clients.size()));
  samples.Add(kEvictedClients, static_cast<double>(shared.clients.evictions()));
  samples.Add(kLostAudit, audit_file_ ? static_cast<double>(audit_file_->lost_lines()) : 0);
  v1::NodeSecurity keys;
  if (keys_) keys_->Describe(keys);
  samples.Add(kKeysFailing, keys.oidc_problem().empty() && keys.file_problems().empty() ? 0 : 1);
  if (keys_ && config_.oidc->keys_file.empty())
    samples.Add(kKeysRemaining, static_cast<double>(keys.oidc_keys_remaining_seconds()));
}

}  // namespace conclave::security
