#ifndef CONCLAVE_TOOLS_CONSOLE_API_MESSAGE_JSON_H_
#define CONCLAVE_TOOLS_CONSOLE_API_MESSAGE_JSON_H_

#include <cstddef>
#include <string>

#include "absl/status/status.h"

namespace google::protobuf {
class Message;
}

namespace conclave::tools::console {

// Converts `message` to protobuf's standard JSON. The result includes the fields with default
// values, so that the page need not know the defaults.
std::string ToJson(const google::protobuf::Message& message);

// Returns an upper limit for the number of values in the JSON text, without parsing it. Each JSON
// object counts as five values. The memory for a request and its response grows with this number.
size_t CountValuesAtMost(const std::string& json);

// Returns INVALID_REQUEST if the text has too many values.
absl::Status CheckValueCount(const std::string& json);

// Parses `json` into `message`. Returns INVALID_REQUEST if the JSON does not match the message
// type, or has too many values. The error never quotes the input, which may contain a password.
absl::Status ParseJson(const std::string& json, google::protobuf::Message& message);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_API_MESSAGE_JSON_H_
