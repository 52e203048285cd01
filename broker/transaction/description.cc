#include "broker/transaction/description.h"

#include <algorithm>
#include <cstdint>

namespace conclave::transaction {

v1::TransactionDescription Summarize(const std::string& transactional_id,
                                     const Transaction& transaction, BrokerId coordinator,
                                     WallTime now) {
  v1::TransactionDescription description;
  description.set_transactional_id(transactional_id);
  description.set_state(transaction.state);
  description.set_producer_id(transaction.producer.id.value());
  description.set_producer_epoch(transaction.producer.epoch.value());
  description.set_timeout_ms(static_cast<int32_t>(transaction.timeout.milliseconds()));
  description.set_number(transaction.number);
  description.set_coordinator(coordinator.value());
  if (!transaction.IsUnfinished()) return description;
  description.set_started_unix_ms(transaction.started_at.unix_millis());
  description.set_age_ms(
      std::max<int64_t>(0, now.unix_millis() - transaction.started_at.unix_millis()));
  return description;
}

void AddParticipants(const Transaction& transaction, v1::TransactionDescription& description) {
  for (const PartitionId& id : transaction.partitions) {
    v1::TransactionPartition& partition = *description.add_partitions();
    partition.set_topic_id(id.topic.ToBytes());
    partition.set_partition(id.index.value());
  }
  for (const std::string& group : transaction.groups) description.add_groups(group);
}

}  // namespace conclave::transaction
