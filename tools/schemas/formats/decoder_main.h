#ifndef CONCLAVE_TOOLS_SCHEMAS_FORMATS_DECODER_MAIN_H_
#define CONCLAVE_TOOLS_SCHEMAS_FORMATS_DECODER_MAIN_H_

#include "absl/status/status.h"

namespace conclave::tools::schemas {

// Makes this process the child of a DecoderProcess. It limits the memory of the process and the CPU
// time of each request; the kernel ends the process at these limits. Then it answers the requests
// on the standard input, and returns when the parent has closed it.
absl::Status ServeAsDecoder();

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_FORMATS_DECODER_MAIN_H_
