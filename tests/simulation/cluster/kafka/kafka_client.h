#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_CLIENT_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_CLIENT_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/data/kafka/error_code.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/kafka/kafka_socket.h"

namespace conclave::cluster_sim {

// What all simulated Kafka clients have: a machine, connections, and the metadata of one topic.
// Stop its executor before you destroy it or the coroutines that use it.
class KafkaClient {
 public:
  static constexpr Duration kTimeout = Duration::Seconds(5);

  struct Leader {
    // Empty if the partition has no known leader.
    std::string endpoint;
    int32_t epoch = -1;
  };

  KafkaClient(Cluster& cluster, const Random& random, const std::string& name, std::string topic);

  Cluster& cluster() { return cluster_; }
  Random& random() { return random_; }
  ClientHost& host() { return host_; }
  const std::string& topic() const { return topic_; }
  TopicId topic_id() const { return cluster_.IdOf(topic_, 0).topic; }
  MonotonicTime Now() const { return cluster_.scheduler().now(); }

  KafkaSocket& SocketTo(const std::string& endpoint);
  Leader LeaderOf(int32_t partition) { return leaders_[partition]; }
  // Waits a little, and asks a random broker for the leaders.
  Future<bool> RefreshMetadata();
  // Waits a little, and asks a random broker. The result is empty if there is no answer.
  Future<std::string> FindCoordinator(std::string key, bool is_transactional_id = false);
  // Waits for a random time of at most `max_ms`.
  Future<bool> Pause(int64_t max_ms);

  // Reports a violation unless `code` is NONE or one of `allowed`, which real clients handle.
  void ExpectOneOf(const char* api, kafka::ErrorCode code,
                   const std::vector<kafka::ErrorCode>& allowed);

 private:
  KafkaSocket& AnySocket();

  Cluster& cluster_;
  Random random_;
  ClientHost host_;
  const std::string topic_;
  std::map<std::string, KafkaSocket> sockets_;
  std::map<int32_t, Leader> leaders_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_CLIENT_H_
