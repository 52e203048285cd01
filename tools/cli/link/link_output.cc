#include "tools/cli/link/link_output.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "conclave/v1/health.pb.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/cluster/health_text.h"

namespace conclave::tools {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// Returns "exact" for the value LINK_ACLS_EXACT of the type LinkAcls.
std::string EnumWord(const google::protobuf::EnumValueDescriptor& value) {
  std::string prefix;
  for (const char letter : value.type()->name()) {
    if (absl::ascii_isupper(letter) && !prefix.empty()) prefix += '_';
    prefix += absl::ascii_toupper(letter);
  }
  return absl::AsciiStrToLower(absl::StripPrefix(value.name(), prefix + "_"));
}

// All fields of the type `bytes` are ids.
Json StringJson(const FieldDescriptor* field, const std::string& value) {
  return field->type() == FieldDescriptor::TYPE_BYTES ? IdText(value) : value;
}

// The responses have lists only of strings and of messages.
Json ListJson(const Message& message, const FieldDescriptor* field) {
  const auto& values = *message.GetReflection();
  Json list = Json::Array();
  for (int i = 0; i < values.FieldSize(message, field); ++i) {
    list.Add(field->message_type() != nullptr
                 ? LinkJson(values.GetRepeatedMessage(message, field, i))
                 : StringJson(field, values.GetRepeatedString(message, field, i)));
  }
  return list;
}

Json FieldJson(const Message& message, const FieldDescriptor* field) {
  const auto& values = *message.GetReflection();
  if (field->is_repeated()) return ListJson(message, field);
  if (field->has_presence() && !values.HasField(message, field)) return nullptr;
  switch (field->cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
      return values.GetInt32(message, field);
    case FieldDescriptor::CPPTYPE_INT64:
      return values.GetInt64(message, field);
    case FieldDescriptor::CPPTYPE_UINT32:
      return values.GetUInt32(message, field);
    case FieldDescriptor::CPPTYPE_UINT64:
      return values.GetUInt64(message, field);
    case FieldDescriptor::CPPTYPE_FLOAT:
      return values.GetFloat(message, field);
    case FieldDescriptor::CPPTYPE_DOUBLE:
      return values.GetDouble(message, field);
    case FieldDescriptor::CPPTYPE_BOOL:
      return values.GetBool(message, field);
    case FieldDescriptor::CPPTYPE_ENUM:
      return EnumWord(*values.GetEnum(message, field));
    case FieldDescriptor::CPPTYPE_STRING:
      return StringJson(field, values.GetString(message, field));
    case FieldDescriptor::CPPTYPE_MESSAGE:
      return LinkJson(values.GetMessage(message, field));
  }
}

}  // namespace

Json LinkJson(const Message& message) {
  const auto* const type = message.GetDescriptor();
  if (type == v1::HealthFinding::descriptor()) {
    return FindingJson(static_cast<const v1::HealthFinding&>(message));
  }
  Json json = Json::Object();
  for (int i = 0; i < type->field_count(); ++i) {
    json.Set(type->field(i)->name(), FieldJson(message, type->field(i)));
  }
  return json;
}

std::string ProgressBar(int64_t done, int64_t total) {
  constexpr size_t kWidth = 10;
  const double share = static_cast<double>(done) / std::max(1.0, static_cast<double>(total));
  const size_t percent =
      done >= total ? 100 : static_cast<size_t>(std::clamp(100 * share, 0.0, 99.0));
  const size_t filled = kWidth * percent / 100;
  return absl::StrFormat("[%s%s] %3d%%", std::string(filled, '#'),
                         std::string(kWidth - filled, '.'), percent);
}

}  // namespace conclave::tools
