#ifndef CONCLAVE_TOOLS_SCHEMAS_FORMATS_PROTOBUF_DECODER_H_
#define CONCLAVE_TOOLS_SCHEMAS_FORMATS_PROTOBUF_DECODER_H_

#include "conclave/console/decoder.pb.h"
#include "tools/schemas/formats/data_decoder.h"

namespace conclave::tools::schemas {

// Compiles a Protobuf schema, or returns INVALID_RECORD. Each file is the text of a .proto file, or
// a FileDescriptorProto in Base64. The result writes Protobuf's standard JSON, with the schema's
// names of fields, and with the fields that have their default value.
absl::StatusOr<DataDecoder> CompileProtobuf(const v1::decoder::Schema& schema);

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_FORMATS_PROTOBUF_DECODER_H_
