#ifndef CONCLAVE_COMMON_NODE_MONITORING_MONITORING_H_
#define CONCLAVE_COMMON_NODE_MONITORING_MONITORING_H_

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/metrics/metric_samples.h"
#include "common/data/config/endpoint.h"
#include "common/network/http/http_server.h"

namespace conclave {

// Answers the HTTP requests of monitoring systems to one node:
// - /metrics: all metrics in the text format of Prometheus
// - /metrics/partitions?topic=NAME: the metrics of a broker's replicas of the named topics
// - /livez: 200 if all executors of the node work. It does not depend on other nodes.
// - /readyz: 200 if the node serves requests; otherwise 503 and the reason. With `?in-sync=1`, a
//   broker must also have all its replicas in sync.
//
// Thread-safe. The executors must outlive it.
class Monitoring {
 public:
  // A part of the node whose state one executor protects.
  struct Source {
    Executor& executor;
    // Adds the part's metrics. Called on the executor, so it must not block.
    std::function<void(MetricSamples&)> collect;
    // Adds metrics that are collected asynchronously, and then calls the callback; may be empty.
    // Called on the executor after `collect`.
    std::function<void(MetricSamples&, std::function<void()>)> collect_later = nullptr;
    // Adds the metrics of each partition of the named topic, and then calls the function; may be
    // empty. Called on the executor.
    std::function<void(const std::string&, MetricSamples&, std::function<void()>)>
        collect_partitions = nullptr;
  };
  // Returns the reason why the node is not ready; empty if it is ready.
  using WhyNotReady = std::function<std::string(bool in_sync)>;

  struct Protection {
    static Protection AllowAll();

    // Decides whether a client may read the metrics. It calls the function once, on any thread. If
    // `authorize` is empty, all clients are denied.
    std::function<void(const HttpRequest&, std::function<void(absl::Status)>)> authorize = nullptr;
    // /readyz needs no login. If this is true, its response does not say why the node is not ready.
    bool hides_reasons = false;
  };

  // `own_metrics` is called on the thread of the HTTP server, for metrics that are thread-safe.
  // `why_not_ready` is called on the executor of the first source.
  Monitoring(std::vector<Source> sources, std::function<void(MetricSamples&)> own_metrics,
             WhyNotReady why_not_ready)
      : sources_(std::move(sources)),
        own_metrics_(std::move(own_metrics)),
        why_not_ready_(std::move(why_not_ready)) {}

  // Sets the access control for the HTTP endpoints. Call this before the first request.
  void Protect(Protection protection) { protection_ = std::move(protection); }

  void Handle(const HttpRequest& request, HttpServer::Respond respond) const;
  // Calls `done` with the text of /metrics, on the executor of the last source.
  void CollectMetrics(std::function<void(std::string)> done) const;

 private:
  // Processes one source, and must call the callback when it has finished.
  using Visit = std::function<void(const Source&, std::function<void()>)>;
  // Calls `visit` for each source on its executor, one after the other, and then `done`.
  void VisitSources(size_t next, Visit visit, std::function<void()> done) const;
  void CollectFromSources(std::function<void(std::shared_ptr<MetricSamples>)> done) const;
  void ServeMetrics(HttpServer::Respond respond) const;
  void ServePartitions(const HttpRequest& request, HttpServer::Respond respond) const;
  // Adds the partition metrics of the topics, one topic after the other, and then responds.
  void AddPartitions(std::shared_ptr<std::set<std::string>> topics,
                     std::shared_ptr<MetricSamples> samples, HttpServer::Respond respond) const;

  const std::vector<Source> sources_;
  const std::function<void(MetricSamples&)> own_metrics_;
  const WhyNotReady why_not_ready_;
  Protection protection_;
};

// Starts to serve `monitoring`, which must outlive the server. If the address cannot be used,
// returns the error if `required` is true. Otherwise logs a warning and returns nullptr.
absl::StatusOr<std::unique_ptr<HttpServer>> ServeMonitoring(const Endpoint& address, bool required,
                                                            const Monitoring& monitoring,
                                                            const ServerOptions& options = {});

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NODE_MONITORING_MONITORING_H_
