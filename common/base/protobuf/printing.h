#ifndef CONCLAVE_COMMON_BASE_PROTOBUF_PRINTING_H_
#define CONCLAVE_COMMON_BASE_PROTOBUF_PRINTING_H_

#include <google/protobuf/message.h>

#include <string>

#include "absl/status/statusor.h"

namespace conclave {

struct JsonStyle {
  // If true, the JSON uses the field names in the .proto file instead of their forms in camel case.
  bool has_proto_names = true;
  // If true, the JSON includes the fields that have their default values.
  bool has_defaults = false;
  bool is_indented = false;
};

// Returns the message as JSON, or Protobuf's error. Thread-safe.
absl::StatusOr<std::string> MessageAsJson(const google::protobuf::Message& message,
                                          JsonStyle style = {});

// Returns the message in Protobuf's text format, on one line. Use it where the text must be the
// same in every run: a current Protobuf adds random characters to DebugString(). Thread-safe.
std::string MessageAsText(const google::protobuf::Message& message);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_PROTOBUF_PRINTING_H_
