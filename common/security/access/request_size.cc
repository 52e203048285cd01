#include "common/security/access/request_size.h"

#include <google/protobuf/message.h>

#include "common/base/error/error.h"

namespace conclave::security {

absl::Status CheckItemCount(const google::protobuf::Message& request) {
  constexpr int kMaxPartitions = 100'000;
  constexpr int kMaxOthers = 10'000;
  const google::protobuf::Descriptor& type = *request.GetDescriptor();
  for (int i = 0; i < type.field_count(); ++i) {
    const google::protobuf::FieldDescriptor* field = type.field(i);
    const int count = field->is_repeated() ? request.GetReflection()->FieldSize(request, field) : 0;
    if (count <= kMaxOthers) continue;
    const absl::string_view name = field->name();
    const bool are_partitions = name == "partitions" || name == "offsets" || name == "forgotten";
    if (are_partitions && count <= kMaxPartitions) continue;
    return MakeError(v1::INVALID_REQUEST, "the request has ", count, " ", name,
                     ", but the limit is ", are_partitions ? kMaxPartitions : kMaxOthers,
                     "; send several smaller requests");
  }
  return absl::OkStatus();
}

}  // namespace conclave::security
