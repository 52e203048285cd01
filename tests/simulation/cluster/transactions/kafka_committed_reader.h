#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_KAFKA_COMMITTED_READER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_KAFKA_COMMITTED_READER_H_

#include <cstdint>
#include <string>

#include "common/base/executor/future.h"
#include "common/data/kafka/messages/fetch.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"
#include "tests/simulation/cluster/transactions/transaction_context.h"

namespace conclave::cluster_sim {

// Fetches committed records on Kafka's protocol, from random offsets. It follows a redirect to a
// follower (KIP-392), and drops aborted records as Kafka's Java client does (KIP-98). What remains
// must be the committed records in the ledger, except those that compaction may have removed. Each
// offset below the last stable offset must be readable unless it was deleted. Stop the client's
// executor before you destroy this object.
class KafkaCommittedReader {
 public:
  KafkaCommittedReader(TransactionContext& context, KafkaClient& client)
      : context_(context), client_(client), running_(Run()) {}

 private:
  enum class Outcome {
    // The consumer has advanced, or is at the last stable offset.
    kRead,
    // The answer does not advance the consumer, although it is below the last stable offset.
    kEmpty,
    // The broker has not answered, or has answered with an error.
    kFailed,
  };

  Future<bool> Run();
  kafka::FetchRequest DrawRequest(int32_t partition);
  Future<Outcome> Fetch(std::string endpoint, kafka::FetchRequest request);
  void CheckOutOfRange(const kafka::FetchRequest::Partition& asked);
  Outcome Check(const kafka::FetchResponse::Partition& result, Offset from);

  TransactionContext& context_;
  KafkaClient& client_;
  Future<bool> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_KAFKA_COMMITTED_READER_H_
