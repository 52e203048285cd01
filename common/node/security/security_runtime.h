#ifndef CONCLAVE_COMMON_NODE_SECURITY_SECURITY_RUNTIME_H_
#define CONCLAVE_COMMON_NODE_SECURITY_SECURITY_RUNTIME_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/clock/clock.h"
#include "common/base/executor/mutex.h"
#include "common/base/executor/thread_executor.h"
#include "common/base/metrics/metric_samples.h"
#include "common/base/types/node_name.h"
#include "common/data/config/security_config.h"
#include "common/node/monitoring/monitoring.h"
#include "common/node/security/key_source.h"
#include "common/security/access/node_gate.h"
#include "common/security/audit/audit_file.h"
#include "common/security/audit/audit_log.h"
#include "conclave/v1/health.pb.h"

namespace conclave::security {

// Owns a node's authentication and authorization (NodeGate), with its threads and files: the audit
// log and the keys of the OIDC provider. Thread-safe. Call Stop() before the node's executors are
// destroyed, and destroy this object after they have stopped.
class SecurityRuntime {
 public:
  // Returns an error that names the file if the audit log or the keys cannot be used. With TLS, it
  // also makes `data_dirs` inaccessible to other users of the machine. `data_dirs` must not be
  // empty.
  static absl::StatusOr<std::unique_ptr<SecurityRuntime>> Start(
      const SecurityConfig& config, const NodeName& node, const std::vector<std::string>& data_dirs,
      const Clock& clock);
  // Returns the error that Start() would return for the keys of the OIDC provider.
  static absl::Status CheckKeys(const OidcConfig& config);
  ~SecurityRuntime();

  // Ends the threads.
  void Stop();

  const std::shared_ptr<NodeGate>& gate() const { return gate_; }
  // Lets only clients with Describe on the cluster read the metrics. The result uses this object.
  Monitoring::Protection MonitoringProtection();
  // Adds the node's security state to `security`. NodeTls adds the certificates.
  void Describe(v1::NodeSecurity& security) const;
  void AddMetrics(MetricSamples& samples) const;

 private:
  SecurityRuntime(const SecurityConfig& config, const NodeName& node, const std::string& data_dir,
                  const Clock& clock);

  void WatchKeys();
  void EndPeriodLater();

  const SecurityConfig config_;
  ThreadExecutor hashing_;
  ThreadExecutor files_;
  std::optional<AuditFile> audit_file_;
  std::optional<AuditLog> audit_;
  std::unique_ptr<KeySource> keys_;
  std::shared_ptr<NodeGate> gate_;
  mutable Mutex mutex_;
  // Periodic samples of the counter of denied requests, covering the last minute.
  std::deque<uint64_t> earlier_denials_ ABSL_GUARDED_BY(mutex_) = {0};
};

// The metrics of SecurityRuntime::AddMetrics().
std::span<const Metric* const> SecurityMetrics();

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_NODE_SECURITY_SECURITY_RUNTIME_H_
