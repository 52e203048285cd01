#ifndef CONCLAVE_TOOLS_SCHEMAS_WIRE_FORMAT_H_
#define CONCLAVE_TOOLS_SCHEMAS_WIRE_FORMAT_H_

#include <optional>
#include <string>
#include <string_view>

#include "common/data/record/record_view.h"

namespace conclave::tools::schemas {

// A key or a value that a serializer for a Confluent-compatible registry has written.
struct FramedData {
  // The schema's id in the registry: a decimal number, or a GUID with hyphens.
  std::string schema_id;
  // The bytes after the schema id. For Protobuf, they begin with the index of the message type in
  // its .proto file.
  std::string data;
};

// These functions find the schema id in the header __key_schema_id or __value_schema_id, or else at
// the beginning of the bytes. They return nullopt if there is none. It is safe to pass untrusted
// input.
std::optional<FramedData> FramedKeyOf(const RecordView& record);
std::optional<FramedData> FramedValueOf(const RecordView& record);

bool IsGuid(std::string_view schema_id);

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_WIRE_FORMAT_H_
