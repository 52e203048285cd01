#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_TRANSACTION_OBSERVER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_TRANSACTION_OBSERVER_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "client/consumer/consumer.h"
#include "client/group/coordinator_caller.h"
#include "client/transaction/transaction_admin.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "tests/simulation/cluster/transactions/transaction_context.h"

namespace conclave::cluster_sim {

// Reads last stable offsets and the stable offsets of groups. Now and then it aborts a transaction,
// as an operator would. Stop the cluster's executor before you destroy it.
class TransactionObserver {
 public:
  TransactionObserver(TransactionContext& context, const Random& random,
                      std::vector<std::string> transactional_ids);

  // The offset of each transactional id, from reads that began after the last Forget().
  const std::map<std::string, int64_t>& offsets() const { return offsets_; }
  void Forget();

 private:
  Future<bool> Run();
  Future<bool> ReadStableOffset(int partition);
  Future<bool> ReadOffset(std::string id);
  MonotonicTime Deadline() { return context_.cluster.scheduler().now() + Duration::Seconds(2); }

  TransactionContext& context_;
  Random random_;
  const std::vector<std::string> ids_;
  client::Consumer consumer_;
  client::TransactionAdmin admin_;
  std::map<std::string, client::CoordinatorCaller> groups_;
  std::map<std::string, int64_t> offsets_;
  int round_ = 0;
  Future<bool> running_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_TRANSACTION_OBSERVER_H_
