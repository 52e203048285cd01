#ifndef CONCLAVE_TOOLS_SCHEMAS_FORMATS_DATA_DECODER_H_
#define CONCLAVE_TOOLS_SCHEMAS_FORMATS_DATA_DECODER_H_

#include <functional>
#include <string>

#include "absl/status/statusor.h"

namespace conclave::tools::schemas {

// A compiled schema. It returns the JSON for the bytes that follow a schema id, or INVALID_RECORD.
//
// Hostile input can make the decoding libraries crash or run for ever. Compile schemas and
// call the results only in the decoder's process.
using DataDecoder = std::function<absl::StatusOr<std::string>(const std::string& data)>;

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_FORMATS_DATA_DECODER_H_
