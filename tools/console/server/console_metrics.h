#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_CONSOLE_METRICS_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_CONSOLE_METRICS_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "absl/status/status.h"
#include "common/base/metrics/metric_samples.h"
#include "common/base/types/time.h"
#include "common/network/rpc/method_statistics.h"

namespace conclave::tools::console {

// Counts what the console does, for /metrics. No label value comes from user input, so the number
// of time series is bounded. Thread-safe.
class ConsoleMetrics {
 public:
  // Returns the definitions of the metrics, for docs/metrics.md.
  static std::span<const Metric* const> Definitions();

  ConsoleMetrics();

  // Counts one API call with its duration and result. `method` must be a name in ApiMethods().
  void CountCall(const std::string& method, Duration duration, const absl::Status& outcome);
  void CountFailedLogin() { ++failed_logins_; }
  void CountRefusedRequest() { ++refused_requests_; }

  void AddTo(MetricSamples& samples, size_t sessions) const;

 private:
  // The statistics of each API method, by name. The keys do not change after the constructor.
  std::map<std::string, MethodStatistics> calls_;
  std::atomic<uint64_t> failed_logins_ = 0;
  std::atomic<uint64_t> refused_requests_ = 0;
};

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_CONSOLE_METRICS_H_
