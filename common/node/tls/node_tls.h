#ifndef CONCLAVE_COMMON_NODE_TLS_NODE_TLS_H_
#define CONCLAVE_COMMON_NODE_TLS_NODE_TLS_H_

#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/statusor.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"
#include "common/base/metrics/metric_samples.h"
#include "common/base/types/node_name.h"
#include "common/data/config/security_config.h"
#include "common/network/tls/tls_files.h"
#include "common/network/transport/client_security.h"
#include "common/network/transport/transport.h"
#include "common/node/tls/node_listener.h"
#include "conclave/v1/health.pb.h"

namespace conclave {

// The certificates of one node. If it has any, a thread reloads them every second. Thread-safe.
class NodeTls {
 public:
  // Loads the node's TLS files, and validates them (node_checks.h). Each reload validates them
  // again.
  static absl::StatusOr<std::unique_ptr<NodeTls>> Create(
      const SecurityConfig& config, const NodeName& node,
      const std::vector<NodeListener>& listeners);
  ~NodeTls();

  // Returns the options for a listener, without ServerOptions::require_login.
  ServerOptions OptionsFor(const std::string& listener) const;
  // Returns how the node connects to other nodes.
  ClientSecurity client_security() const;

  // Adds the expiry times of the certificates, and any errors in the TLS files, to `security`. A
  // file with several certificates appears once, with the expiry of the certificate that the node
  // depends on.
  void Describe(v1::NodeSecurity& security) const;
  void AddMetrics(MetricSamples& samples) const;

 private:
  explicit NodeTls(const SecurityConfig& config) : config_(config) {}
  absl::Status Load(const NodeName& node, const std::vector<NodeListener>& listeners);
  void ReloadEverySecond();

  const SecurityConfig config_;
  // The TLS files, by listener name. A listener without an entry uses the files of the default
  // listener.
  std::map<std::string, std::shared_ptr<TlsFiles>> files_;
  Mutex mutex_;
  CondVar stop_;
  bool is_stopping_ ABSL_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NODE_TLS_NODE_TLS_H_
