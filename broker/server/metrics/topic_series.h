#ifndef CONCLAVE_BROKER_SERVER_METRICS_TOPIC_SERIES_H_
#define CONCLAVE_BROKER_SERVER_METRICS_TOPIC_SERIES_H_

#include <cstddef>
#include <map>
#include <optional>
#include <string>

namespace conclave::broker {

// Limits the number of topics that have their own series of metrics. The series "(other)" stands
// for the remaining topics. Its counters never decrease when a topic leaves it, because Prometheus
// would take that for a restart and show a false peak. Not thread-safe.
class TopicSeries {
 public:
  struct Values {
    // This value is a gauge; the others are counters.
    double log_bytes = 0;
    double received_bytes = 0;
    double received_records = 0;
    double sent_bytes = 0;
  };
  using ByTopic = std::map<std::string, Values>;

  explicit TopicSeries(size_t max_topics) : max_topics_(max_topics) {}

  // Takes the current values of all topics. Returns `max_topics` of them, and "(other)" if there
  // have ever been more. Topics with recent traffic come first; otherwise the name decides.
  ByTopic Update(ByTopic topics);

 private:
  void NoteTraffic(const ByTopic& topics);

  const size_t max_topics_;
  // The topics with recent traffic, and the number of updates for which they still count as such.
  std::map<std::string, int> active_;
  ByTopic previous_;
  std::optional<Values> other_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_TOPIC_SERIES_H_
