#include "common/network/rpc/hint_rewriter.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include "common/base/error/error.h"

namespace conclave {

void HintRewriter::Rewrite(google::protobuf::Message& message) const {
  const google::protobuf::Descriptor& type = *message.GetDescriptor();
  if (&type == v1::NodeHint::descriptor()) return rewrite_(static_cast<v1::NodeHint&>(message));
  const google::protobuf::Reflection& fields = *message.GetReflection();
  for (int i = 0; i < type.field_count(); ++i) {
    const google::protobuf::FieldDescriptor* field = type.field(i);
    if (field->message_type() == nullptr || field->is_map()) continue;
    if (!field->is_repeated()) {
      if (fields.HasField(message, field)) Rewrite(*fields.MutableMessage(&message, field));
      continue;
    }
    for (int k = 0; k < fields.FieldSize(message, field); ++k) {
      Rewrite(*fields.MutableRepeatedMessage(&message, field, k));
    }
  }
}

absl::Status HintRewriter::Rewritten(const absl::Status& status) const {
  v1::Error error = ErrorFromStatus(status);
  if (!error.has_hint()) return status;
  rewrite_(*error.mutable_hint());
  return StatusFromError(error);
}

}  // namespace conclave
