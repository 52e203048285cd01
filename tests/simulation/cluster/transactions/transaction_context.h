#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_TRANSACTION_CONTEXT_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_TRANSACTION_CONTEXT_H_

#include <string>
#include <utility>
#include <vector>

#include "client/producer/producer_record.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "tests/history/transaction_checker.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/cluster/transactions/transaction_ledger.h"

namespace conclave::cluster_sim {

// What all clients of the transaction workload share.
struct TransactionContext {
  // The topic to which transactions write, and the topic to which CopyJob copies it.
  static constexpr char kTopic[] = "transactions";
  static constexpr char kCopies[] = "copies";
  static constexpr int kPartitions = 3;
  static constexpr Duration kLongestTimeout = Duration::Seconds(15);

  static std::string GroupOf(const std::string& transactional_id) {
    return "group-" + transactional_id;
  }
  static Duration DrawTimeout(Random& random) {
    return Duration::Milliseconds(random.Between(2'000, kLongestTimeout.milliseconds()));
  }
  // Returns the records of a new transaction. Some have keys that other transactions use, too.
  std::vector<client::ProducerRecord> DrawRecords(history::TransactionChecker::Number transaction,
                                                  Random& random);

  Cluster& cluster;
  Coverage& coverage;
  history::TransactionChecker checker = {};
  TransactionLedger ledger{cluster, kTopic};
  std::vector<TransactionLedger::Skip> skips_of_copy_jobs = {};
  // True after the faults. The clients then do not disturb each other, and do not crash.
  bool is_calm = false;
};

// Calls `start` with a callback, and returns the future argument of that callback.
template <class Result, class Start>
Future<Result> FutureOf(Start start) {
  const typename Future<Result>::Promise promise;
  Future<Result> future = promise.future();
  start([promise](Result result) { promise.Set(std::move(result)); });
  return future;
}

// Waits for a random time of at most `max_ms`.
Future<bool> RandomPause(Executor& executor, Random& random, int64_t max_ms);

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_TRANSACTION_CONTEXT_H_
