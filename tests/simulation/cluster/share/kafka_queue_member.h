#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_SHARE_KAFKA_QUEUE_MEMBER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_SHARE_KAFKA_QUEUE_MEMBER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/kafka/messages/share_fetch.h"
#include "conclave/v1/share_session.pb.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"
#include "tests/simulation/cluster/share/queue_ledger.h"

namespace conclave::cluster_sim {

// Gets and acknowledges jobs with Kafka's ShareFetch, from one leader after the other. It sends no
// heartbeats, so a QueueWorker must create the group.
class KafkaQueueMember {
 public:
  // The references must outlive this object.
  KafkaQueueMember(Cluster& cluster, QueueLedger& ledger, const Random& random,
                   const std::string& topic, int partitions)
      : client_(cluster, random, "kafka-worker", topic), ledger_(ledger), partitions_(partitions) {}
  ~KafkaQueueMember() { client_.host().executor().Stop(); }

  const std::string& name() { return client_.host().name(); }
  void Start() { running_.emplace(Run()); }

 private:
  using Decisions = std::map<QueueLedger::Key, v1::AcknowledgeType>;

  Future<bool> Run();
  // Ends at the first error, or after some requests. The last records stay unacknowledged.
  Future<bool> RunSession(std::string endpoint);
  kafka::ShareFetchRequest NextRequest(const std::string& endpoint, int32_t epoch,
                                       const Decisions& decisions);
  void Work(const kafka::ShareFetchResponse::Partition& partition, MonotonicTime asked_at,
            Decisions& decisions);

  KafkaClient client_;
  QueueLedger& ledger_;
  const int partitions_;
  std::optional<Future<bool>> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_SHARE_KAFKA_QUEUE_MEMBER_H_
