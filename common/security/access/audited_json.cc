#include "common/security/access/audited_json.h"

#include <google/protobuf/message.h>

#include <memory>
#include <vector>

#include "common/base/bytes/utf8.h"
#include "common/base/protobuf/printing.h"
#include "common/data/metadata/secrets.h"

namespace conclave::security {
namespace {

using google::protobuf::FieldDescriptor;

// This limit is longer than every valid name.
constexpr size_t kMaxAuditedTextBytes = 1024;

std::string ShortenedText(const std::string& text) {
  return text.size() <= kMaxAuditedTextBytes
             ? text
             : ToValidUtf8(text.substr(0, kMaxAuditedTextBytes)) + "...";
}

void ShortenTexts(google::protobuf::Message& message) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  std::vector<const FieldDescriptor*> fields;
  reflection.ListFields(message, &fields);
  for (const FieldDescriptor* field : fields) {
    const bool is_text = field->cpp_type() == FieldDescriptor::CPPTYPE_STRING;
    if (!is_text && field->message_type() == nullptr) continue;
    if (!field->is_repeated() && is_text)
      reflection.SetString(&message, field, ShortenedText(reflection.GetString(message, field)));
    if (!field->is_repeated() && !is_text)
      ShortenTexts(*reflection.MutableMessage(&message, field));
    for (int i = 0; field->is_repeated() && i < reflection.FieldSize(message, field); ++i) {
      if (is_text) {
        reflection.SetRepeatedString(
            &message, field, i, ShortenedText(reflection.GetRepeatedString(message, field, i)));
      } else {
        ShortenTexts(*reflection.MutableRepeatedMessage(&message, field, i));
      }
    }
  }
}

}  // namespace

std::string AuditedJson(const google::protobuf::Message& message) {
  const std::unique_ptr<google::protobuf::Message> copy(message.New());
  copy->CopyFrom(message);
  copy->DiscardUnknownFields();
  ClearSecrets(*copy);
  ShortenTexts(*copy);
  const auto json = MessageAsJson(*copy);
  return json.ok() ? *json : json.status().ToString();
}

}  // namespace conclave::security
