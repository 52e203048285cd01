#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_TRANSACTION_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_TRANSACTION_WORKLOAD_H_

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/base/random/random.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"
#include "tests/simulation/cluster/transactions/committed_reader.h"
#include "tests/simulation/cluster/transactions/copy_job.h"
#include "tests/simulation/cluster/transactions/crashing_client.h"
#include "tests/simulation/cluster/transactions/kafka_committed_reader.h"
#include "tests/simulation/cluster/transactions/kafka_transactor.h"
#include "tests/simulation/cluster/transactions/native_transactor.h"
#include "tests/simulation/cluster/transactions/new_transactional_ids.h"
#include "tests/simulation/cluster/transactions/transaction_context.h"
#include "tests/simulation/cluster/transactions/transaction_observer.h"

namespace conclave::cluster_sim {

// Runs transactions in all protocols, with two instances of one transactional id, a job that copies
// the committed records, and readers. TransactionChecker judges them. The topics of
// TransactionContext must exist. Stop the cluster's executor before you destroy this object.
class TransactionWorkload {
 public:
  // Waits until `done` returns true. Otherwise it reports `what` as a violation, and returns false.
  using Await = std::function<bool(Duration limit, const std::string& what,
                                   const std::function<bool()>& done)>;

  TransactionWorkload(Cluster& cluster, const Random& random, Coverage& coverage);
  ~TransactionWorkload();

  // The machines of the clients, for faults of the network.
  std::vector<std::string> Names();
  const TransactionLedger& ledger() const { return context_.ledger; }
  // Call this when the faults have ended.
  void Calm();
  // Checks that every producer still commits. Then kills all of them, and checks that their
  // transactions end and that nothing is lost.
  void Finish(const Await& await);

 private:
  // Returns "" if no replica has an open transaction, and all replicas agree.
  std::string WhyNotStable(const std::string& topic);
  bool HasSameAborts(const broker::Replica& replica, const broker::Replica& leader) const;
  bool IsCopied();
  bool AwaitStable(const std::string& topic, const Await& await);
  void CheckFinal(const Await& await);

  TransactionContext context_;
  const Random random_;
  std::vector<std::string> ids_;
  // The second one uses the transactional id of the first.
  std::deque<CrashingClient<NativeTransactor>> natives_;
  std::deque<KafkaClient> kafka_clients_;
  std::deque<KafkaTransactor> kafka_transactors_;
  std::optional<KafkaCommittedReader> kafka_reader_;
  std::deque<CrashingClient<CopyJob>> copy_jobs_;
  CommittedReader input_;
  CommittedReader copies_;
  NewTransactionalIds new_ids_{context_, random_.Fork("new ids")};
  std::optional<TransactionObserver> observer_;
  std::optional<CommittedReader> final_input_;
  std::optional<CommittedReader> final_copies_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_TRANSACTION_WORKLOAD_H_
