#ifndef CONCLAVE_COMMON_DATA_CONFIG_LISTENER_H_
#define CONCLAVE_COMMON_DATA_CONFIG_LISTENER_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/data/config/endpoint.h"

namespace conclave {

// The name of the listener that the setting `listener` configures. Every broker has it, and nodes
// use it to reach each other.
inline constexpr char kDefaultListener[] = "grpc";
// The name of the listener that the setting `kafka.listener` configures.
inline constexpr char kKafkaListener[] = "kafka";

enum class ListenerProtocol { kGrpc, kKafka };

// Returns "grpc" or "kafka".
const char* ProtocolName(ListenerProtocol protocol);

// An address at which a broker serves clients.
struct ListenerConfig {
  std::string name;
  ListenerProtocol protocol = ListenerProtocol::kGrpc;
  Endpoint address;
  // The address that is advertised to clients. If it is absent, `address` is advertised.
  std::optional<Endpoint> advertised = std::nullopt;

  friend bool operator==(const ListenerConfig&, const ListenerConfig&) = default;
};

// Returns INVALID_CONFIG unless the name has 1 to 64 lower-case letters, digits, "-" and "_".
absl::Status CheckListenerName(std::string_view name);

// Parses the settings `listeners` and `advertised.listeners`, such as
// "outside=kafka://0.0.0.0:9094" and "outside=example.com:19094". Either text may be empty. Returns
// INVALID_CONFIG with the correct form if a text is wrong.
absl::StatusOr<std::vector<ListenerConfig>> ParseListeners(std::string_view listeners,
                                                           std::string_view advertised);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_LISTENER_H_
