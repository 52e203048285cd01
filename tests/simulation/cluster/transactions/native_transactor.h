#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_NATIVE_TRANSACTOR_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_NATIVE_TRANSACTOR_H_

#include <string>

#include "client/transaction/transactional_producer.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/cluster/transactions/transaction_context.h"

namespace conclave::cluster_sim {

// One instance of a TransactionalProducer. It runs transactions until another instance fences it.
// Stop the host's executor before you destroy it.
class NativeTransactor {
 public:
  NativeTransactor(TransactionContext& context, ClientHost& host, std::string transactional_id,
                   const Random& random);

  bool has_ended() const { return running_.is_ready(); }

 private:
  using Number = history::TransactionChecker::Number;

  client::TransactionOptions DrawOptions();
  Future<bool> Run();
  Future<absl::Status> RunTransaction();
  Future<absl::Status> Commit(Number number);

  TransactionContext& context_;
  ClientHost& host_;
  const std::string id_;
  Random random_;
  const history::TransactionChecker::Instance instance_;
  client::TransactionalProducer producer_;
  Future<bool> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_NATIVE_TRANSACTOR_H_
