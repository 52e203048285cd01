#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_ENVIRONMENT_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_ENVIRONMENT_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>

#include "broker/kafka/exchange/ready_partition_cache.h"
#include "broker/listener/advertised_addresses.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/rpc/server.h"

namespace conclave::security {
class Authenticator;
}

namespace conclave::kafka {

// What the Kafka connections of one executor share. The references must outlive the connections.
struct Environment {
  // The operations of the broker. Every Kafka request is translated into calls of them.
  const MethodTable& methods;
  const broker::AdvertisedAddresses& addresses;
  // The executor of the connections and their handlers.
  Executor& executor;
  BrokerId self;
  // The setting `num.partitions`.
  int32_t default_partitions = 1;
  // This executor's share of `kafka.buffer.bytes`.
  size_t buffer_bytes = 0;
  // Checks logins with SASL; nullptr if the broker has no TLS.
  security::Authenticator* authenticator = nullptr;
  // The listeners that accept SASL without TLS.
  std::set<std::string> sasl_plaintext_listeners = {};
  // The maximum time after which a SASL client must re-authenticate; see KafkaLimits.
  Duration max_login = Duration();
  // The setting `kafka.transaction.version`.
  int transaction_version = 2;
  // The number of connections that have fetched. They share the memory for responses.
  size_t fetching_connections = 0;
  ReadyPartitionCache ready_partitions = {};
  // Logs a warning about a client. The number of such lines is limited.
  std::function<void(const std::string&)> warn = [](const std::string&) {};
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_ENVIRONMENT_H_
