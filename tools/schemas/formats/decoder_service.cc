#include "tools/schemas/formats/decoder_service.h"

#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/schemas/formats/avro_decoder.h"
#include "tools/schemas/formats/json_text.h"
#include "tools/schemas/formats/protobuf_decoder.h"

namespace conclave::tools::schemas {

namespace {

absl::StatusOr<DataDecoder> Compile(const v1::decoder::Schema& schema) {
  if (schema.format() == "JSON") return DataDecoder(&CompactJson);
  if (schema.files().empty()) return MakeError(v1::INVALID_RECORD, "it has no text");
  if (schema.format() == "AVRO") return CompileAvro(schema);
  if (schema.format() == "PROTOBUF") return CompileProtobuf(schema);
  return MakeError(
      v1::INVALID_RECORD,
      "only AVRO, PROTOBUF and JSON are supported, and its type is " + schema.format());
}

}  // namespace

v1::decoder::Response DecoderService::Answer(const v1::decoder::Request& request) {
  constexpr size_t kMaxProblemBytes = 300;
  v1::decoder::Response response;
  const absl::Status status =
      request.has_load() ? Load(request.schema_id(), request.load()) : Decode(request, response);
  if (status.ok()) return response;
  const std::string problem(status.message().substr(0, kMaxProblemBytes));
  response.set_problem(problem.empty() ? "it is not valid" : ToValidUtf8(problem));
  return response;
}

absl::Status DecoderService::Load(const std::string& id, const v1::decoder::Schema& schema) {
  const size_t bytes = schema.ByteSizeLong();
  if (schemas_.size() >= kMaxSchemas || bytes_of_schemas_ + bytes > kMaxBytesOfSchemas) {
    schemas_.clear();
    bytes_of_schemas_ = 0;
  }
  ASSIGN_OR_RETURN(DataDecoder decode, Compile(schema));
  schemas_[id] = {schema.format(), std::move(decode)};
  bytes_of_schemas_ += bytes;
  return absl::OkStatus();
}

absl::Status DecoderService::Decode(const v1::decoder::Request& request,
                                    v1::decoder::Response& response) {
  const auto schema = schemas_.find(request.schema_id());
  if (schema == schemas_.end()) {
    response.set_needs_schema(true);
    return absl::OkStatus();
  }
  ASSIGN_OR_RETURN(std::string json, schema->second.decode(request.decode()));
  if (json.size() > kMaxJsonBytes) {
    return MakeError(v1::INVALID_RECORD, "its JSON is larger than ", kMaxJsonBytes >> 20, " MiB");
  }
  response.set_format(schema->second.format);
  response.set_json(std::move(json));
  return absl::OkStatus();
}

}  // namespace conclave::tools::schemas
