#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_COPY_JOB_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_COPY_JOB_H_

#include <string>

#include "client/group/group_consumer.h"
#include "client/transaction/transactional_producer.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/cluster/transactions/transaction_context.h"

namespace conclave::cluster_sim {

// A member of a group that copies the committed records of one topic to another, exactly once.
// Stop the host's executor before you destroy it.
class CopyJob {
 public:
  static constexpr char kGroup[] = "copy";

  CopyJob(TransactionContext& context, ClientHost& host, const std::string& transactional_id,
          const Random& random);

  bool has_ended() const { return running_.is_ready(); }

 private:
  Future<bool> Run();
  Future<absl::Status> CopySome();
  absl::Status Send(const std::vector<client::PartitionRecords>& polled);

  TransactionContext& context_;
  ClientHost& host_;
  Random random_;
  client::GroupConsumer consumer_;
  client::TransactionalProducer producer_;
  Future<bool> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_COPY_JOB_H_
