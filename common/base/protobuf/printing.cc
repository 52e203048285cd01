#include "common/base/protobuf/printing.h"

#include <google/protobuf/text_format.h>
#include <google/protobuf/util/json_util.h>

#include "glog/logging.h"

namespace conclave {

absl::StatusOr<std::string> MessageAsJson(const google::protobuf::Message& message,
                                          JsonStyle style) {
  google::protobuf::util::JsonPrintOptions options;
  options.preserve_proto_field_names = style.has_proto_names;
  options.add_whitespace = style.is_indented;
#if GOOGLE_PROTOBUF_VERSION < 5026000
  options.always_print_primitive_fields = style.has_defaults;
#else
  options.always_print_fields_with_no_presence = style.has_defaults;
#endif
  std::string json;
  const auto printed = google::protobuf::util::MessageToJsonString(message, &json, options);
  if (!printed.ok()) return absl::InvalidArgumentError(std::string(printed.message()));
  return json;
}

std::string MessageAsText(const google::protobuf::Message& message) {
  google::protobuf::TextFormat::Printer printer;
  printer.SetSingleLineMode(true);
  std::string text;
  CHECK(printer.PrintToString(message, &text));
  if (text.ends_with(' ')) text.pop_back();
  return text;
}

}  // namespace conclave
