#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_CONSUMER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_CONSUMER_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/base/executor/future.h"
#include "common/data/kafka/messages/fetch.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"
#include "tests/simulation/cluster/recorder.h"

namespace conclave::cluster_sim {

// A Kafka consumer that reads all partitions from their beginning, with a fetch session at each
// leader (KIP-227). Now and then it discards records, or pauses a partition, as applications do.
// The consumer continues at the log start offset if its next records have been deleted.
class KafkaConsumer {
 public:
  // The references must outlive this object.
  KafkaConsumer(KafkaClient& client, Recorder& recorder, Coverage& coverage, int32_t partitions);

  // Returns true if it has read all records.
  bool IsAtEnd();

 private:
  // The offset and the leader epoch of each partition.
  using Positions = std::map<int32_t, std::pair<int64_t, int32_t>>;
  struct Session {
    int32_t id = 0;
    int32_t epoch = 0;
    // What the broker was told last.
    Positions told;
    // The client has no topic id while all controllers are down. Without the right id, a request
    // does not remove a partition from the session.
    bool has_lacked_topic_id = false;
  };

  Future<bool> Run();
  // Returns false if the metadata may be outdated.
  Future<bool> FetchFrom(std::string leader, Positions wanted);
  kafka::FetchRequest RequestFor(const Session& session, const Positions& wanted);
  Future<bool> SkipDeleted(std::string leader, int32_t partition);
  void Take(const kafka::FetchResponse::Partition& result, history::Time invoke);

  KafkaClient& client_;
  Recorder& recorder_;
  Coverage& coverage_;
  const TopicId topic_id_;
  // The next offset of each partition.
  std::vector<int64_t> next_;
  // The offset to which the consumer has last skipped in each partition. It may be within a batch.
  std::map<int32_t, int64_t> skipped_to_;
  std::map<std::string, Session> sessions_;
  Future<bool> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_KAFKA_CONSUMER_H_
