#ifndef CONCLAVE_BROKER_SERVER_METRICS_TOPIC_METRICS_LIMITER_H_
#define CONCLAVE_BROKER_SERVER_METRICS_TOPIC_METRICS_LIMITER_H_

#include <cstddef>
#include <map>
#include <optional>
#include <string>

namespace conclave::broker {

// Limits the number of topics that have their own series of metrics. The series "(other)" stands
// for the remaining topics. Its counters never decrease when a topic leaves it, because Prometheus
// would take that for a restart and show a false peak. Not thread-safe.
class TopicMetricsLimiter {
 public:
  struct Values {
    // The size of the topic's logs. This field is a gauge; the other fields are counters.
    double log_bytes = 0;
    double received_bytes = 0;
    double received_records = 0;
    double sent_bytes = 0;
  };
  using ByTopic = std::map<std::string, Values>;

  explicit TopicMetricsLimiter(size_t max_topics) : max_topics_(max_topics) {}

  // Takes the current values of all topics. Returns the values of at most `max_topics` topics. Once
  // that limit has been exceeded, the result also has the entry "(other)". Topics with recent
  // traffic come first; otherwise the name decides.
  ByTopic Update(ByTopic topics);

 private:
  void NoteTraffic(const ByTopic& topics);

  const size_t max_topics_;
  // Maps each topic with recent traffic to the number of Update() calls until it counts as idle.
  std::map<std::string, int> active_;
  ByTopic previous_;
  std::optional<Values> other_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_TOPIC_METRICS_LIMITER_H_
