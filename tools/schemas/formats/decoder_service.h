#ifndef CONCLAVE_TOOLS_SCHEMAS_FORMATS_DECODER_SERVICE_H_
#define CONCLAVE_TOOLS_SCHEMAS_FORMATS_DECODER_SERVICE_H_

#include <map>
#include <string>

#include "absl/status/status.h"
#include "conclave/console/decoder.pb.h"
#include "tools/schemas/formats/data_decoder.h"

namespace conclave::tools::schemas {

// Answers the requests of a DecoderProcess, and keeps the compiled schemas. Not thread-safe.
class DecoderService {
 public:
  // The limits of the schema cache. When a limit is reached, the service drops all schemas. The
  // caller then loads them again.
  static constexpr size_t kMaxSchemas = 1000;
  static constexpr size_t kMaxBytesOfSchemas = size_t{8} << 20;
  static constexpr size_t kMaxJsonBytes = size_t{32} << 20;

  v1::decoder::Response Answer(const v1::decoder::Request& request);

 private:
  struct Entry {
    std::string format;
    DataDecoder decode;
  };

  absl::Status Load(const std::string& id, const v1::decoder::Schema& schema);
  absl::Status Decode(const v1::decoder::Request& request, v1::decoder::Response& response);

  std::map<std::string, Entry> schemas_;
  size_t bytes_of_schemas_ = 0;
};

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_FORMATS_DECODER_SERVICE_H_
