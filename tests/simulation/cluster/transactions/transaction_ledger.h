#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_TRANSACTION_LEDGER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_TRANSACTION_LEDGER_H_

#include <string>
#include <vector>

#include "broker/log/partition_log.h"
#include "client/consumer/consumer_options.h"
#include "common/base/buffer/buffer.h"
#include "common/data/record/batch_header.h"
#include "tests/simulation/cluster/cluster.h"

namespace conclave::cluster_sim {

// Keeps every record of one topic with the outcome of its transaction. The rules of transactions
// can therefore also be checked for records that retention has deleted.
class TransactionLedger {
 public:
  // Offsets that a consumer has not read, because they were deleted.
  struct Skip {
    PartitionIndex partition;
    Offset from;
    Offset to;
  };

  // The topic must exist and be empty. `cluster` must outlive this object.
  TransactionLedger(Cluster& cluster, const std::string& topic);
  TransactionLedger(const TransactionLedger&) = delete;
  ~TransactionLedger() { cluster_.SetBatchObserver(nullptr); }

  // Returns the offsets that `event` skips. Reports a violation unless they were deleted.
  Skip CheckSkip(const client::ConsumerEvent& event);
  // Returns the values at these offsets whose transactions have committed.
  std::vector<std::string> CommittedIn(const std::vector<Skip>& skips) const;
  // Returns true if `log` and this ledger agree on which records of the log are aborted.
  bool AgreesWith(PartitionIndex partition, const log::PartitionLog& log) const;

 private:
  enum class Outcome { kOpen, kCommitted, kAborted };
  struct Entry {
    PartitionIndex partition;
    Offset offset;
    ProducerId producer;
    std::string value;
    Outcome outcome = Outcome::kOpen;
  };

  void Add(PartitionIndex partition, const BatchHeader& header, const Buffer& batch);

  Cluster& cluster_;
  const TopicId topic_;
  std::vector<Entry> entries_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_TRANSACTIONS_TRANSACTION_LEDGER_H_
