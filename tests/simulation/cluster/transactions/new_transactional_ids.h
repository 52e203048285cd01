#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_NEW_TRANSACTIONAL_IDS_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_NEW_TRANSACTIONAL_IDS_H_

#include <cstdint>
#include <map>
#include <string>

#include "client/group/coordinator_caller.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "tests/simulation/cluster/transactions/transaction_context.h"

namespace conclave::cluster_sim {

// Initializes a new transactional id about twice a second, and checks that no two get the same
// producer id. All have one coordinator. Stop the cluster's executor before you destroy it.
class NewTransactionalIds {
 public:
  NewTransactionalIds(TransactionContext& context, const Random& random);

 private:
  Future<bool> Run();

  TransactionContext& context_;
  Random random_;
  client::CoordinatorCaller coordinator_;
  std::map<int64_t, std::string> owners_;
  Future<bool> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_NEW_TRANSACTIONAL_IDS_H_
