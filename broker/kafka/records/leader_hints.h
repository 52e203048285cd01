#ifndef CONCLAVE_BROKER_KAFKA_RECORDS_LEADER_HINTS_H_
#define CONCLAVE_BROKER_KAFKA_RECORDS_LEADER_HINTS_H_

#include <cstdint>

#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/exchange/kafka_exchange.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::kafka {

// Copies the new leader that an error names into a partition of a produce or fetch response, and
// adds its address to the response (KIP-951).
template <class Partition, class Response>
void AddLeaderHint(const v1::Error& error, const KafkaExchange& exchange, Partition& partition,
                   Response& response) {
  if (!error.has_hint()) return;
  const int32_t leader = error.hint().node_id();
  const auto address =
      exchange.environment().addresses.Find(BrokerId(leader), exchange.context().listener);
  if (!address) return;
  partition.current_leader.leader_id = leader;
  partition.current_leader.leader_epoch = static_cast<int32_t>(error.hint().epoch());
  for (const auto& known : response.node_endpoints) {
    if (known.node_id == leader) return;
  }
  auto& node = response.node_endpoints.emplace_back();
  node.node_id = leader;
  SetAddress(node, address->endpoint, address->rack);
}

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_RECORDS_LEADER_HINTS_H_
