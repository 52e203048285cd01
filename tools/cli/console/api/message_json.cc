#include "tools/cli/console/api/message_json.h"

#include <google/protobuf/message.h>
#include <google/protobuf/util/json_util.h>

#include "absl/strings/str_cat.h"
#include "common/bytes/utf8.h"
#include "common/error/error.h"
#include "glog/logging.h"

namespace conclave::tools::console {

std::string ToJson(const google::protobuf::Message& message) {
  google::protobuf::util::JsonPrintOptions options;
  options.always_print_primitive_fields = true;
  std::string json;
  const auto printed = google::protobuf::util::MessageToJsonString(message, &json, options);
  LOG_IF(ERROR, !printed.ok()) << "cannot write a " << message.GetTypeName()
                               << " as JSON: " << printed.ToString();
  return json;
}

absl::Status ParseJson(const std::string& json, google::protobuf::Message& message) {
  if (IsValidUtf8(json) && google::protobuf::util::JsonStringToMessage(json, &message).ok())
    return absl::OkStatus();
  return MakeError(
      v1::INVALID_REQUEST,
      absl::StrCat("the request is no valid ", message.GetTypeName(),
                   " in JSON; a number may be too large, or the page may need a reload"));
}

}  // namespace conclave::tools::console
