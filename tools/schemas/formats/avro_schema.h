#ifndef CONCLAVE_TOOLS_SCHEMAS_FORMATS_AVRO_SCHEMA_H_
#define CONCLAVE_TOOLS_SCHEMAS_FORMATS_AVRO_SCHEMA_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "conclave/console/decoder.pb.h"

namespace conclave::tools::schemas {

// JoinAvroSchema() wraps each logical type in an Avro record with one field. The field's name is
// kDecimalField plus the scale, or kTimeField plus the type's name with "_" instead of "-".
inline constexpr std::string_view kDecimalField = "conclave_decimal_";
inline constexpr std::string_view kTimeField = "conclave_time_";

// Merges a schema and the schemas that it references into one schema for the library avro-c, which
// supports neither references nor logical types.
//
// The result is a record. It has an array for each reference, which defines the reference's types,
// and then a field with the schema itself. So its data is a zero byte for each of these empty
// arrays, followed by the real data. Each logical type becomes a record with one field, which has
// the same encoding. Returns INVALID_RECORD if a file is not JSON.
absl::StatusOr<std::string> JoinAvroSchema(const v1::decoder::Schema& schema);

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_FORMATS_AVRO_SCHEMA_H_
