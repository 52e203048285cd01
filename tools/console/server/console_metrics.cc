#include "tools/console/server/console_metrics.h"

#include "common/base/error/error.h"
#include "tools/console/api/methods.h"

namespace conclave::tools::console {

namespace {

constexpr Metric kSessions{"conclave_console_sessions", MetricType::kGauge,
                           "The number of browsers that are logged in to the console."};
constexpr Metric kFailedLogins{
    "conclave_console_failed_logins_total", MetricType::kCounter,
    "The number of logins to the console that had a wrong password or token, or that came after "
    "too many wrong ones."};
constexpr Metric kRefusedRequests{
    "conclave_console_refused_requests_total", MetricType::kCounter,
    "The number of requests that the console has refused, because too many others were running."};
constexpr Metric kDuration{
    "conclave_console_request_duration_seconds", MetricType::kHistogram,
    "The time that the console needed for a request of its page, in seconds, by method."};
constexpr Metric kErrors{
    "conclave_console_request_errors_total", MetricType::kCounter,
    "The number of requests of the page that ended with an error, by method and code."};

}  // namespace

std::span<const Metric* const> ConsoleMetrics::Definitions() {
  static constexpr const Metric* kAll[] = {&kSessions, &kFailedLogins, &kRefusedRequests,
                                           &kDuration, &kErrors};
  return kAll;
}

ConsoleMetrics::ConsoleMetrics() {
  for (const auto& [name, method] : ApiMethods()) calls_.try_emplace(name);
}

void ConsoleMetrics::CountCall(const std::string& method, Duration duration,
                               const absl::Status& outcome) {
  calls_.at(method).Finished(duration, ErrorCodeOf(outcome));
}

void ConsoleMetrics::AddTo(MetricSamples& samples, size_t sessions) const {
  samples.Add(kSessions, static_cast<double>(sessions));
  samples.Add(kFailedLogins, static_cast<double>(failed_logins_));
  samples.Add(kRefusedRequests, static_cast<double>(refused_requests_));
  for (const auto& [method, statistics] : calls_) {
    samples.Add(kDuration, statistics.durations(), {{"method", method}});
    for (const auto& [code, count] : statistics.errors()) {
      samples.Add(kErrors, static_cast<double>(count),
                  {{"method", method}, {"code", v1::ErrorCode_Name(code)}});
    }
  }
}

}  // namespace conclave::tools::console
