#include "tools/console/api/message_json.h"

#include <google/protobuf/message.h>
#include <google/protobuf/util/json_util.h>

#include <algorithm>

#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/protobuf/printing.h"
#include "glog/logging.h"

namespace conclave::tools::console {

std::string ToJson(const google::protobuf::Message& message) {
  auto json = MessageAsJson(message, {.has_proto_names = false, .has_defaults = true});
  LOG_IF(ERROR, !json.ok()) << "cannot write a " << message.GetTypeName()
                            << " as JSON: " << json.status();
  return std::move(json).value_or("");
}

size_t CountValuesAtMost(const std::string& json) {
  // An object becomes a message, which needs more memory than a number.
  return static_cast<size_t>(1 + std::ranges::count(json, ',') + std::ranges::count(json, '[') +
                             5 * std::ranges::count(json, '{'));
}

absl::Status CheckValueCount(const std::string& json) {
  // This is enough for the offsets of 15,000 partitions.
  constexpr size_t kMaxValues = 150'000;
  if (CountValuesAtMost(json) <= kMaxValues) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST,
                   "the request has too many items for the console; choose fewer, or use the "
                   "conclave command");
}

absl::Status ParseJson(const std::string& json, google::protobuf::Message& message) {
  RETURN_IF_ERROR(CheckValueCount(json));
  if (IsValidUtf8(json) && google::protobuf::util::JsonStringToMessage(json, &message).ok())
    return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST, "the request is no valid ", message.GetTypeName(),
                   " in JSON; a number may be too large, or the page may need a reload");
}

}  // namespace conclave::tools::console
