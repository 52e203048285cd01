#include "tests/simulation/cluster/transactions/transaction_context.h"

#include <utility>

namespace conclave::cluster_sim {

std::vector<client::ProducerRecord> TransactionContext::DrawRecords(
    history::TransactionChecker::Number transaction, Random& random) {
  std::vector<client::ProducerRecord> records(static_cast<size_t>(random.Between(1, 5)));
  for (client::ProducerRecord& record : records) {
    const bool has_shared_key = random.Chance(0.3);
    record.topic = kTopic;
    record.partition = PartitionIndex(static_cast<int32_t>(random.Below(kPartitions)));
    record.value = checker.NewRecord(transaction, has_shared_key);
    record.key = has_shared_key ? std::to_string(random.Below(3)) : *record.value;
    // One of these keys equals the key of a commit marker (KAFKA-14055).
    if (record.key == "0") record.key = std::string("\0\0\0\1", 4);
  }
  return records;
}

Future<bool> RandomPause(Executor& executor, Random& random, int64_t max_ms) {
  const Duration pause = Duration::Microseconds(random.Between(0, max_ms * 1000));
  return FutureOf<bool>([&](auto done) { executor.PostAfter(pause, [done] { done(true); }); });
}

}  // namespace conclave::cluster_sim
