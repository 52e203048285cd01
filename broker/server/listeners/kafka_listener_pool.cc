#include "broker/server/listeners/kafka_listener_pool.h"

#include <memory>
#include <utility>

#include "broker/kafka/served_apis.h"

namespace conclave::broker {
namespace {

std::vector<Executor*> ExecutorsOf(const std::vector<kafka::Environment>& environments) {
  std::vector<Executor*> executors;
  for (const kafka::Environment& each : environments) executors.push_back(&each.executor);
  return executors;
}

}  // namespace

KafkaListenerPool::KafkaListenerPool(const std::vector<kafka::Environment>& environments,
                                     const KafkaLimits& limits)
    : executors_(ExecutorsOf(environments)),
      frames_({limits.max_request_bytes, limits.buffer_bytes, &kafka::KafkaServer::ExplainLength},
              executors_) {
  const kafka::KafkaServer::SharedLimits shared(limits, environments.size());
  for (const kafka::Environment& environment : environments)
    servers_.emplace_back(environment, kafka::ServedApis(), shared);
}

absl::StatusOr<Endpoint> KafkaListenerPool::Listen(const std::string& listener,
                                                   const Endpoint& address,
                                                   const ServerOptions& options) {
  const auto accept = [this, listener](size_t thread, std::unique_ptr<ServerStream> stream) {
    servers_[thread].Accept(listener, std::move(stream));
  };
  return frames_.Listen(address, accept, options);
}

void KafkaListenerPool::SetConfig(const KafkaLimits& limits, int32_t default_partitions) {
  for (size_t thread = 0; thread < executors_.size(); ++thread) {
    executors_[thread]->Post([this, thread, limits, default_partitions] {
      frames_.SetLimits(thread, limits.max_request_bytes, limits.buffer_bytes);
      servers_[thread].SetConfig(limits, default_partitions);
    });
  }
}

void KafkaListenerPool::AddMetrics(size_t thread, MetricSamples& samples) const {
  MetricSamples own;
  servers_[thread].AddMetrics(own);
  kafka::AddKafkaBuffer("receiving", frames_.receiving_bytes(thread), own);
  kafka::AddKafkaBuffer("sending", frames_.sending_bytes(thread), own);
  samples.Merge(own);
}

}  // namespace conclave::broker
