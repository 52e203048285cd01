#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_TOPIC_TRAFFIC_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_TOPIC_TRAFFIC_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>

namespace conclave::broker {

// Counts what clients have written to and read from the partitions of one topic that this broker
// leads. The sizes are those of the compressed batches. Replication does not count.
struct TopicTraffic {
  uint64_t received_bytes = 0;
  uint64_t received_records = 0;
  uint64_t sent_bytes = 0;
};

// Counts the bytes that one replica has appended as a leader, and has sent to clients.
struct ReplicaTraffic {
  void CountSent(size_t bytes) {
    topic->sent_bytes += bytes;
    sent_bytes += bytes;
  }

  std::shared_ptr<TopicTraffic> topic;
  uint64_t appended_bytes = 0;
  uint64_t sent_bytes = 0;
};

// The traffic of all topics with partitions on this broker. The replicas of a topic share one
// TopicTraffic, so that its counters never decrease when a replica moves away.
//
// Not thread-safe; use it on the shard's executor.
class TrafficByTopic {
 public:
  std::shared_ptr<TopicTraffic> Of(const std::string& topic) {
    // All() removes the entries of deleted topics. Call it here, too, in case nobody reads the
    // metrics.
    if (topics_.size() >= cleanup_at_) cleanup_at_ = 2 * All().size() + 16;
    std::shared_ptr<TopicTraffic>& traffic = topics_[topic];
    if (traffic == nullptr) traffic = std::make_shared<TopicTraffic>();
    return traffic;
  }

  // Returns the traffic by topic. Forgets topics without a replica on this broker.
  const std::map<std::string, std::shared_ptr<TopicTraffic>>& All() {
    std::erase_if(topics_, [](const auto& topic) { return topic.second.use_count() == 1; });
    return topics_;
  }

  uint64_t TotalBytes() const {
    uint64_t bytes = 0;
    for (const auto& [topic, traffic] : topics_)
      bytes += traffic->received_bytes + traffic->sent_bytes;
    return bytes;
  }

 private:
  std::map<std::string, std::shared_ptr<TopicTraffic>> topics_;
  size_t cleanup_at_ = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_TOPIC_TRAFFIC_H_
