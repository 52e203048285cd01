#ifndef CONCLAVE_TOOLS_SCHEMAS_RECORD_DECODER_H_
#define CONCLAVE_TOOLS_SCHEMAS_RECORD_DECODER_H_

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "common/base/clock/clock.h"
#include "tools/schemas/decoded_record.h"
#include "tools/schemas/failure_cache.h"
#include "tools/schemas/wire_format.h"

namespace conclave::v1::decoder {
class Request;
class Response;
class Schema;
}  // namespace conclave::v1::decoder

namespace conclave::tools::schemas {

// Turns keys and values with a schema id into JSON. Not thread-safe.
// docs/decisions/0072-records-with-schemas.md explains the design.
class RecordDecoder {
 public:
  // FetchSchema downloads a schema from the registry, like RegistryClient::Fetch(). CallDecoder
  // sends a request to the decoder process, like DecoderProcess::Call().
  using FetchSchema = std::function<absl::StatusOr<v1::decoder::Schema>(const std::string& id)>;
  using CallDecoder =
      std::function<absl::StatusOr<v1::decoder::Response>(const v1::decoder::Request&)>;

  // The time until the next attempt to load a schema that has failed.
  static constexpr Duration kRetryDelay = Duration::Seconds(15);

  // The clock must outlive this object.
  RecordDecoder(FetchSchema fetch, CallDecoder call, const Clock& clock)
      : fetch_(std::move(fetch)), call_(std::move(call)), clock_(clock) {}

  // Decodes the key and the value, which may be untrusted input. Waits for the registry and the
  // decoder, at most until their timeouts.
  DecodedRecord Decode(const RecordView& record);

 private:
  std::optional<DecodedPart> DecodePart(std::optional<FramedData> framed);
  absl::StatusOr<v1::decoder::Response> DecodeData(FramedData framed);
  absl::Status Load(const std::string& schema_id);
  absl::StatusOr<v1::decoder::Response> Ask(const v1::decoder::Request& request);

  const FetchSchema fetch_;
  const CallDecoder call_;
  const Clock& clock_;
  FailureCache failures_;
};

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_RECORD_DECODER_H_
