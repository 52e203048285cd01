#include "tools/schemas/formats/avro_schema.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "tools/schemas/formats/logical_types.h"

namespace conclave::tools::schemas {

namespace {

using nlohmann::json;

json AvroField(const std::string& name, json type) {
  return json::object({{"name", name}, {"type", std::move(type)}});
}

// Returns the name of the field that stands for the logical type; empty if there is no known one.
std::string LogicalFieldName(const json& type) {
  if (!type.contains("logicalType") || !type["logicalType"].is_string()) return "";
  std::string name = type["logicalType"].get<std::string>();
  if (name == "decimal" && (type["type"] == "bytes" || type["type"] == "fixed")) {
    const json scale = type.value("scale", json(0u));
    return scale.is_number_unsigned() ? std::string(kDecimalField) + scale.dump() : "";
  }
  if ((type["type"] != "int" && type["type"] != "long") || !TimeText(name, 0)) return "";
  std::ranges::replace(name, '-', '_');
  return std::string(kTimeField) + name;
}

// Keeps only the members that decide about the encoding. The library refuses valid values in
// others, such as the default "\u0000" that Debezium gives to decimals.
void KeepOnlyEncoding(json& type) {
  json kept = json::object();
  for (const char* member :
       {"type", "name", "namespace", "fields", "symbols", "items", "values", "size"}) {
    if (type.contains(member)) kept[member] = std::move(type[member]);
  }
  type = std::move(kept);
}

// `count` makes the names of the new types unique.
void WrapLogicalTypes(json& type, int& count) {
  if (type.is_array()) {
    for (json& branch : type) WrapLogicalTypes(branch, count);
  }
  if (!type.is_object() || !type.contains("type")) return;
  if (type["type"] == "error") type["type"] = "record";
  // A field has the member "type", too, so this also visits the types of fields.
  for (const char* member : {"type", "items", "values", "fields"}) {
    if (type.contains(member)) WrapLogicalTypes(type[member], count);
  }
  // An object with a name is a field, unless it is a fixed type. Avro ignores a logical type there.
  const bool is_fixed = type["type"] == "fixed";
  const std::string field = type.contains("name") && !is_fixed ? "" : LogicalFieldName(type);
  KeepOnlyEncoding(type);
  if (field.empty()) return;
  const std::string new_name = absl::StrCat("conclave_type_", ++count);
  json record = json::object({{"type", "record"}, {"name", new_name}});
  if (is_fixed) {
    // Other fields may refer to the fixed type by its name.
    std::swap(record["name"], type["name"]);
    if (type.contains("namespace")) record["namespace"] = type["namespace"];
  }
  record["fields"] = json::array({AvroField(field, std::move(type))});
  type = std::move(record);
}

}  // namespace

absl::StatusOr<std::string> JoinAvroSchema(const v1::decoder::Schema& schema) {
  json fields = json::array();
  int count = 0;
  for (const v1::decoder::SchemaFile& file : schema.files()) {
    json type = json::parse(file.text(), nullptr, /*allow_exceptions=*/false);
    if (type.is_discarded()) return MakeError(v1::INVALID_RECORD, "it is not valid JSON");
    WrapLogicalTypes(type, count);
    if (std::ssize(fields) + 1 < schema.files_size())
      type = json::object({{"type", "array"}, {"items", std::move(type)}});
    fields.push_back(AvroField(absl::StrCat("file_", fields.size()), std::move(type)));
  }
  return json::object(
             {{"type", "record"}, {"name", "conclave_files"}, {"fields", std::move(fields)}})
      .dump();
}

}  // namespace conclave::tools::schemas
