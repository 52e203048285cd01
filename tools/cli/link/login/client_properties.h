#ifndef CONCLAVE_TOOLS_CLI_LINK_LOGIN_CLIENT_PROPERTIES_H_
#define CONCLAVE_TOOLS_CLI_LINK_LOGIN_CLIENT_PROPERTIES_H_

#include <map>
#include <string>

#include "absl/status/statusor.h"

namespace conclave::tools {

using ClientProperties = std::map<std::string, std::string>;

// Parses the settings of a Kafka client, with the syntax of java.util.Properties. A backslash has
// no special meaning in sasl.username and sasl.password, because these are librdkafka settings, and
// librdkafka has no escape sequences.
ClientProperties ParseClientProperties(const std::string& text);

// Returns the options in a value of sasl.jaas.config, such as `Module required username="a";`. The
// error INVALID_CONFIG does not quote the text.
absl::StatusOr<ClientProperties> ParseJaasOptions(const std::string& text);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_LINK_LOGIN_CLIENT_PROPERTIES_H_
