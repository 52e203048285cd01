#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_CONVERSIONS_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_CONVERSIONS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "common/base/types/ids.h"
#include "common/data/config/endpoint.h"

namespace conclave::kafka {

// Kafka's name for the log of the controllers.
inline constexpr char kMetadataTopic[] = "__cluster_metadata";
// The isolation level of consumers that read only committed transactions.
inline constexpr int8_t kReadCommitted = 1;

// Returns a topic's name for a native request. The result is valid UTF-8 and is short, because
// native requests repeat it for each partition. An invalid name stays invalid.
std::string NativeTopicName(std::string_view name);

// Parses a topic id from a protobuf field. Returns the zero id if the field is empty.
inline TopicId TopicIdOf(std::string_view bytes) {
  return TopicId::FromBytes(bytes).value_or(TopicId());
}

// Sets `host`, `port` and `rack` in a part of a response, from an advertised address (host:port).
template <class Node>
void SetAddress(Node& node, const std::string& endpoint, const std::string& rack) {
  const Endpoint address = ParseEndpoint(endpoint).value_or(Endpoint());
  node.host = address.host;
  node.port = address.port;
  node.rack = rack.empty() ? std::nullopt : std::optional(rack);
}

// Returns INVALID_REQUEST if a request names more partitions or topics than a broker accepts.
absl::Status CheckItemCount(size_t count);

// Returns INVALID_REQUEST if the topics of a request together name too many partitions.
template <class Topic, class Partitions>
absl::Status CheckPartitionCount(const std::vector<Topic>& topics, Partitions Topic::*partitions) {
  size_t count = 0;
  for (const Topic& topic : topics) count += (topic.*partitions).size();
  return CheckItemCount(count);
}

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_CONVERSIONS_H_
