#include "tools/schemas/registry_client.h"

#include <nlohmann/json.hpp>
#include <set>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/schemas/wire_format.h"

namespace conclave::tools::schemas {

namespace {

struct Reference {
  std::string name;
  std::string path;
};

struct RegisteredSchema {
  std::string format;
  std::string text;
  std::vector<Reference> references = {};
};

// Escapes the dots of a subject such as "..", so that it cannot lead to another path.
std::string EscapePathSegment(const std::string& segment) {
  const bool has_only_dots = segment.find_first_not_of('.') == std::string::npos;
  std::string escaped;
  for (const unsigned char byte : segment) {
    if (absl::ascii_isalnum(byte) || byte == '-' || byte == '_' ||
        (byte == '.' && !has_only_dots)) {
      escaped += static_cast<char>(byte);
    } else {
      absl::StrAppend(&escaped, "%", absl::Hex(byte, absl::kZeroPad2));
    }
  }
  return escaped;
}

// Returns nullopt if the text has another form. It copies no JSON value, because a copy of a deeply
// nested value would overflow the stack.
std::optional<RegisteredSchema> ParseRegisteredSchema(const std::string& body) {
  try {
    nlohmann::json json = nlohmann::json::parse(body);
    const nlohmann::json& format = json["schemaType"];
    RegisteredSchema schema{format.is_null() ? "AVRO" : format.get<std::string>(),
                            json.at("schema").get<std::string>()};
    for (const nlohmann::json& reference : json["references"]) {
      const auto version = reference.at("version").get<int64_t>();
      schema.references.push_back(
          {reference.at("name").get<std::string>(),
           absl::StrCat("/subjects/", EscapePathSegment(reference.at("subject").get<std::string>()),
                        "/versions/", version)});
    }
    return schema;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace

struct RegistryClient::Download {
  MonotonicTime deadline;
  v1::decoder::Schema schema = {};
  // The names of the references that have been requested. This also ends a cycle.
  std::set<std::string> names = {};
  size_t bytes = 0;
};

absl::StatusOr<v1::decoder::Schema> RegistryClient::Fetch(const std::string& schema_id) {
  Download download{.deadline = clock_.Now() + kTimeout};
  RETURN_IF_ERROR(
      AddFile(absl::StrCat(IsGuid(schema_id) ? "/schemas/guids/" : "/schemas/ids/", schema_id), "",
              download));
  return std::move(download.schema);
}

absl::Status RegistryClient::AddFile(const std::string& path, const std::string& name,
                                     Download& download) {
  ASSIGN_OR_RETURN(const std::string body, ReadBody(path, download));
  auto registered = ParseRegisteredSchema(body);
  if (!registered) {
    return MakeError(v1::NETWORK_EXCEPTION, "the answer of ", url_, path,
                     " is not a schema; check the address in --schema-registry");
  }
  if (download.schema.format().empty()) {
    download.schema.set_format(registered->format);
    // The text that a registry writes for a Protobuf schema may list nested messages in another
    // order than the producer's descriptor. Registries without this option send the text again.
    if (registered->format == "PROTOBUF")
      return AddFile(path + "?format=serialized", name, download);
  }
  // A JSON record describes itself, so its references are not needed.
  if (download.schema.format() == "JSON") return absl::OkStatus();
  for (const Reference& reference : registered->references) {
    if (!download.names.insert(reference.name).second) continue;
    if (download.names.size() > kMaxReferences) {
      return MakeError(v1::INVALID_RECORD, "the schema has more than ", kMaxReferences,
                       " references");
    }
    // A schema stays in use after the subject of a reference has been deleted softly.
    const char* query = download.schema.format() == "PROTOBUF" ? "?deleted=true&format=serialized"
                                                               : "?deleted=true";
    RETURN_IF_ERROR(AddFile(reference.path + query, reference.name, download));
  }
  v1::decoder::SchemaFile& file = *download.schema.add_files();
  file.set_name(name);
  file.set_text(std::move(registered->text));
  return absl::OkStatus();
}

absl::StatusOr<std::string> RegistryClient::ReadBody(const std::string& path, Download& download) {
  if (clock_.Now() >= download.deadline) {
    return MakeError(v1::REQUEST_TIMED_OUT, "the schema registry ", url_,
                     " did not send a schema within ", kTimeout.milliseconds() / 1000,
                     " s; check its load, and try again");
  }
  ASSIGN_OR_RETURN(HttpAnswer answer, get_(path, download.deadline - clock_.Now()));
  const std::string what = absl::StrCat("the schema registry ", url_, " answers HTTP ",
                                        answer.status, " for ", path.substr(0, 200));
  if (answer.status == 401 || answer.status == 403) {
    return MakeError(
        v1::AUTHENTICATION_FAILED,
        what + "; give a login that may read schemas with --schema-registry-login-file");
  }
  if (answer.status == 400 || answer.status == 404 || answer.status == 414 ||
      answer.status == 422) {
    return MakeError(v1::RESOURCE_NOT_FOUND,
                     what + "; the producer may use another registry, or none");
  }
  if (answer.status != 200) {
    return MakeError(v1::NETWORK_EXCEPTION,
                     what + "; check its log, and the address in --schema-registry");
  }
  download.bytes += answer.body.size();
  if (download.bytes > kMaxSchemaBytes) {
    return MakeError(v1::INVALID_RECORD, "the schema and its references have more than ",
                     kMaxSchemaBytes >> 20, " MiB");
  }
  return std::move(answer.body);
}

}  // namespace conclave::tools::schemas
