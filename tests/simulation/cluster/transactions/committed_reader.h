#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_COMMITTED_READER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_COMMITTED_READER_H_

#include <string>
#include <vector>

#include "client/consumer/consumer.h"
#include "common/base/random/random.h"
#include "tests/simulation/cluster/transactions/transaction_context.h"

namespace conclave::cluster_sim {

// Reads the committed records of a topic from its beginning. Stop the cluster's executor before you
// destroy it.
class CommittedReader {
 public:
  CommittedReader(TransactionContext& context, const Random& random, std::string topic);

  // Returns the values that were read, and the committed values that were deleted before that.
  std::vector<std::string> Values() const;
  // Returns true if the reader has reached the high watermark of every partition.
  bool IsAtEnd();

 private:
  client::ConsumerOptions DrawOptions(Random random);
  void OnEvent(const client::ConsumerEvent& event);
  void Poll();

  TransactionContext& context_;
  const std::string topic_;
  client::Consumer consumer_;
  std::vector<std::string> values_;
  std::vector<TransactionLedger::Skip> skips_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_COMMITTED_READER_H_
