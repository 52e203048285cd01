#include "common/node/tls/tls_metrics.h"

#include <utility>

#include "common/network/sockets/connection_counters.h"

namespace conclave {
namespace {

constexpr Metric kCertificateExpiry{
    "conclave_tls_certificate_expiry_timestamp_seconds", MetricType::kGauge,
    "When the certificate in a file expires, in seconds since 1970, by file."};
constexpr Metric kLifetimeOfCertificate{
    "conclave_tls_certificate_lifetime_seconds", MetricType::kGauge,
    "The whole time for which the certificate in a file is valid, in seconds, by file."};
constexpr Metric kReloadFailing{
    "conclave_tls_reload_failing", MetricType::kGauge,
    "1 if the node cannot use its present TLS files and keeps the previous ones, otherwise 0."};
constexpr Metric kFailedHandshakes{"conclave_tls_handshake_failures_total", MetricType::kCounter,
                                   "The number of TLS handshakes that have failed."};
constexpr Metric kClosedBeforeLogin{
    "conclave_connections_refused_total", MetricType::kCounter,
    "The number of connections that the node has refused before their login, by reason: rate (too "
    "many from one address), timeout, evicted (to make room for others), or plain_text."};

double UnixSeconds(WallTime time) { return static_cast<double>(time.unix_millis() / 1000); }

}  // namespace

std::span<const Metric* const> TlsMetrics() {
  static constexpr const Metric* kAll[] = {&kCertificateExpiry, &kLifetimeOfCertificate,
                                           &kReloadFailing, &kFailedHandshakes,
                                           &kClosedBeforeLogin};
  return kAll;
}

void AddTlsMetrics(const std::map<std::string, Certificate>& certificates, bool is_reload_failing,
                   MetricSamples& samples) {
  for (const auto& [path, certificate] : certificates) {
    const double expiry = UnixSeconds(certificate.not_after());
    samples.Add(kCertificateExpiry, expiry, {{"file", path}});
    samples.Add(kLifetimeOfCertificate, expiry - UnixSeconds(certificate.not_before()),
                {{"file", path}});
  }
  samples.Add(kReloadFailing, is_reload_failing);
  const ConnectionCounters& counters = ProcessConnectionCounters();
  samples.Add(kFailedHandshakes, static_cast<double>(counters.failed_handshakes));
  for (const auto& [reason, count] : {std::pair{"rate", &counters.too_frequent},
                                      {"timeout", &counters.timed_out},
                                      {"evicted", &counters.evicted},
                                      {"plain_text", &counters.plain_text}}) {
    samples.Add(kClosedBeforeLogin, static_cast<double>(*count), {{"reason", reason}});
  }
}

}  // namespace conclave
