#ifndef CONCLAVE_TOOLS_SCHEMAS_FORMATS_AVRO_DECODER_H_
#define CONCLAVE_TOOLS_SCHEMAS_FORMATS_AVRO_DECODER_H_

#include "conclave/console/decoder.pb.h"
#include "tools/schemas/formats/data_decoder.h"

namespace conclave::tools::schemas {

// Compiles an Avro schema, or returns INVALID_RECORD. In the JSON, a union is just its value, bytes
// are Base64, and dates, times and decimals are strings.
absl::StatusOr<DataDecoder> CompileAvro(const v1::decoder::Schema& schema);

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_FORMATS_AVRO_DECODER_H_
