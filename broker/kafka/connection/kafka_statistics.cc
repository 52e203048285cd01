#include "broker/kafka/connection/kafka_statistics.h"

namespace conclave::kafka {
namespace {

constexpr Metric kKafkaDuration{
    "conclave_kafka_request_duration_seconds", MetricType::kHistogram,
    "The time from the start of a Kafka request to its response, in seconds, by API. Fetch, "
    "JoinGroup and SyncGroup may wait for other clients."};
constexpr Metric kKafkaErrors{
    "conclave_kafka_request_errors_total", MetricType::kCounter,
    "The number of Kafka responses with an error, by API and by the first error in them."};
constexpr Metric kKafkaConnections{"conclave_kafka_connections", MetricType::kGauge,
                                   "The number of open connections, by Kafka listener."};
constexpr Metric kKafkaClosed{
    "conclave_kafka_connections_closed_total", MetricType::kCounter,
    "The number of Kafka connections that the broker has closed, by reason: invalid_request, limit "
    "(of connections or memory), idle, or failed_request (the error has no place in a response)."};
constexpr Metric kKafkaBuffer{
    "conclave_kafka_buffer_bytes", MetricType::kGauge,
    "The memory of Kafka connections in bytes, by use: receiving, waiting or sending. Each use is "
    "limited by kafka.buffer.bytes."};

constexpr const Metric* kKafkaMetrics[] = {&kKafkaDuration, &kKafkaErrors, &kKafkaConnections,
                                           &kKafkaClosed, &kKafkaBuffer};

const char* LabelOf(CloseReason reason) {
  constexpr const char* kLabels[] = {"invalid_request", "limit", "idle", "failed_request"};
  return kLabels[static_cast<size_t>(reason)];
}

}  // namespace

void KafkaStatistics::Finished(ApiKey api, Duration duration, ErrorCode error) {
  durations_[api].Add(duration);
  if (error != ErrorCode::kNone) ++errors_[{api, error}];
}

void KafkaStatistics::AddTo(MetricSamples& samples) const {
  for (const auto& [api, histogram] : durations_) {
    samples.Add(kKafkaDuration, histogram.Take(), {{"api", std::string(ApiName(api))}});
  }
  for (const auto& [key, count] : errors_) {
    samples.Add(
        kKafkaErrors, static_cast<double>(count),
        {{"api", std::string(ApiName(key.first))}, {"code", std::string(ErrorName(key.second))}});
  }
  for (const auto& [reason, count] : closed_) {
    samples.Add(kKafkaClosed, static_cast<double>(count), {{"reason", LabelOf(reason)}});
  }
}

void AddKafkaConnections(const std::string& listener, size_t count, MetricSamples& samples) {
  samples.Add(kKafkaConnections, static_cast<double>(count), {{"listener", listener}});
}

void AddKafkaBuffer(const std::string& use, size_t bytes, MetricSamples& samples) {
  samples.Add(kKafkaBuffer, static_cast<double>(bytes), {{"use", use}});
}

std::span<const Metric* const> KafkaMetrics() { return kKafkaMetrics; }

}  // namespace conclave::kafka
