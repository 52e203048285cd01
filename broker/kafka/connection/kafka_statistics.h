#ifndef CONCLAVE_BROKER_KAFKA_CONNECTION_KAFKA_STATISTICS_H_
#define CONCLAVE_BROKER_KAFKA_CONNECTION_KAFKA_STATISTICS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>

#include "common/base/metrics/duration_histogram.h"
#include "common/base/metrics/metric_samples.h"
#include "common/base/types/time.h"
#include "common/data/kafka/api_key.h"
#include "common/data/kafka/error_code.h"

namespace conclave::kafka {

// Why the broker has closed a connection.
enum class CloseReason { kInvalidRequest, kLimit, kIdle, kFailedRequest };

// Counts the requests and connections of one KafkaServer, for metrics. Not thread-safe.
class KafkaStatistics {
 public:
  // Counts a completed request. `error` is the first error in the response.
  void Finished(ApiKey api, Duration duration, ErrorCode error);
  void Closed(CloseReason reason) { ++closed_[reason]; }

  void AddTo(MetricSamples& samples) const;

 private:
  std::map<ApiKey, DurationHistogram> durations_;
  std::map<std::pair<ApiKey, ErrorCode>, uint64_t> errors_;
  std::map<CloseReason, uint64_t> closed_ = {{CloseReason::kInvalidRequest, 0},
                                             {CloseReason::kLimit, 0},
                                             {CloseReason::kIdle, 0},
                                             {CloseReason::kFailedRequest, 0}};
};

void AddKafkaConnections(const std::string& listener, size_t count, MetricSamples& samples);
// Adds the metric for the buffer memory of Kafka connections. `use` is "receiving", "waiting" or
// "sending".
void AddKafkaBuffer(const std::string& use, size_t bytes, MetricSamples& samples);

// All metrics of this file, for the documentation.
std::span<const Metric* const> KafkaMetrics();

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_CONNECTION_KAFKA_STATISTICS_H_
