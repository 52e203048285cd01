#include "tools/schemas/record_decoder.h"

#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "conclave/console/decoder.pb.h"

namespace conclave::tools::schemas {

namespace {

// The name in the FailureCache for errors that concern all schemas.
constexpr char kAllSchemas[] = "*";

}  // namespace

DecodedRecord RecordDecoder::Decode(const RecordView& record) {
  return {DecodePart(FramedKeyOf(record)), DecodePart(FramedValueOf(record))};
}

std::optional<DecodedPart> RecordDecoder::DecodePart(std::optional<FramedData> framed) {
  if (!framed) return std::nullopt;
  DecodedPart part{.schema_id = framed->schema_id};
  auto response = DecodeData(*std::move(framed));
  if (response.ok()) {
    part.format = response->format();
    part.json = std::move(*response->mutable_json());
  } else {
    part.status = MakeError(ErrorCodeOf(response.status()),
                            ToValidUtf8(std::string(response.status().message())));
  }
  return part;
}

absl::StatusOr<v1::decoder::Response> RecordDecoder::DecodeData(FramedData framed) {
  const std::string& id = framed.schema_id;
  RETURN_IF_ERROR(failures_.Find(id, clock_.Now()));
  v1::decoder::Request request;
  request.set_schema_id(id);
  request.set_decode(std::move(framed.data));
  auto response = Ask(request);
  if (!response.ok() || !response->needs_schema()) return response;

  RETURN_IF_ERROR(failures_.Find(kAllSchemas, clock_.Now()));
  if (const absl::Status loaded = Load(id); !loaded.ok()) {
    failures_.Add(IsFaultOfRecord(loaded) ? id : kAllSchemas, loaded, clock_.Now() + kRetryDelay);
    return loaded;
  }
  response = Ask(request);
  if (!response.ok() || !response->needs_schema()) return response;
  return MakeError(v1::UNKNOWN_SERVER_ERROR,
                   "the decoder of records was killed; check the free memory, and try again");
}

absl::Status RecordDecoder::Load(const std::string& schema_id) {
  v1::decoder::Request request;
  request.set_schema_id(schema_id);
  ASSIGN_OR_RETURN(*request.mutable_load(), fetch_(schema_id));
  return Ask(request).status();
}

absl::StatusOr<v1::decoder::Response> RecordDecoder::Ask(const v1::decoder::Request& request) {
  auto response = call_(request);
  if (response.ok() ? response->problem().empty() : !IsFaultOfRecord(response.status()))
    return response;
  return MakeError(
      v1::INVALID_RECORD,
      request.has_load() ? "cannot use schema " : "cannot decode the data with schema ",
      request.schema_id(), ": ", response.ok() ? response->problem() : response.status().message());
}

}  // namespace conclave::tools::schemas
