#include "common/data/feature/level_gate.h"

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "google/protobuf/descriptor.h"
#include "google/protobuf/unknown_field_set.h"

namespace conclave {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

absl::Status Unknown(const std::string& what) {
  return MakeError(v1::UNSUPPORTED_VERSION, "Conclave ", ThisRelease().version, " does not know ",
                   what, ". A newer version has written it; upgrade this node");
}

absl::Status CheckMark(absl::string_view name, FeatureLevel mark, FeatureLevel level) {
  if (mark <= level) return absl::OkStatus();
  return MakeError(v1::UNSUPPORTED_VERSION, name, " needs feature level ", mark,
                   ", but the cluster has level ", level,
                   ". Upgrade all nodes, and run 'conclave cluster upgrade'");
}

absl::Status CheckEnum(const FieldDescriptor& field, int number, FeatureLevel level) {
  const auto* value = field.enum_type()->FindValueByNumber(number);
  if (value == nullptr)
    return Unknown(absl::StrCat("the value ", number, " of ", field.full_name()));
  return CheckMark(value->full_name(), value->options().GetExtension(v1::value_level), level);
}

absl::Status CheckField(const Message& message, const FieldDescriptor& field, FeatureLevel level) {
  RETURN_IF_ERROR(CheckMark(field.full_name(), field.options().GetExtension(v1::level), level));
  const bool is_enum = field.cpp_type() == FieldDescriptor::CPPTYPE_ENUM;
  if (!is_enum && field.cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) return absl::OkStatus();
  const auto& values = *message.GetReflection();
  if (!field.is_repeated()) {
    return is_enum ? CheckEnum(field, values.GetEnumValue(message, &field), level)
                   : CheckLevel(values.GetMessage(message, &field), level);
  }
  for (int i = 0; i < values.FieldSize(message, &field); ++i) {
    RETURN_IF_ERROR(is_enum
                        ? CheckEnum(field, values.GetRepeatedEnumValue(message, &field, i), level)
                        : CheckLevel(values.GetRepeatedMessage(message, &field, i), level));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status CheckLevel(const Message& message, FeatureLevel level) {
  const auto& unknown = message.GetReflection()->GetUnknownFields(message);
  for (int i = 0; i < unknown.field_count(); ++i) {
    const int number = unknown.field(i).number();
    // An earlier version has written a field that was removed since.
    if (message.GetDescriptor()->IsReservedNumber(number)) continue;
    return Unknown(absl::StrCat("field ", number, " of ", message.GetTypeName()));
  }
  std::vector<const FieldDescriptor*> fields;
  message.GetReflection()->ListFields(message, &fields);
  for (const FieldDescriptor* field : fields) RETURN_IF_ERROR(CheckField(message, *field, level));
  return absl::OkStatus();
}

}  // namespace conclave
