#include "tools/schemas/formats/avro_decoder.h"

#include <avro.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <memory>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/schemas/formats/avro_schema.h"
#include "tools/schemas/formats/json_text.h"
#include "tools/schemas/formats/logical_types.h"

namespace conclave::tools::schemas {

namespace {

absl::Status CheckAvro(int result) {
  return result == 0 ? absl::OkStatus() : MakeError(v1::INVALID_RECORD, avro_strerror());
}

absl::StatusOr<int64_t> IntegerOf(const avro_value_t& value) {
  int64_t wide = 0;
  int32_t narrow = 0;
  const bool is_wide = avro_value_get_type(&value) == AVRO_INT64;
  RETURN_IF_ERROR(CheckAvro(is_wide ? avro_value_get_long(&value, &wide)
                                    : avro_value_get_int(&value, &narrow)));
  return is_wide ? wide : narrow;
}

absl::StatusOr<std::string> BytesOf(const avro_value_t& value) {
  const void* bytes = nullptr;
  size_t size = 0;
  RETURN_IF_ERROR(CheckAvro(avro_value_get_type(&value) == AVRO_FIXED
                                ? avro_value_get_fixed(&value, &bytes, &size)
                                : avro_value_get_bytes(&value, &bytes, &size)));
  return size == 0 ? std::string() : std::string(static_cast<const char*>(bytes), size);
}

// JSON has no numbers that are not finite. Their strings are those of Protobuf's JSON.
template <class Number>
std::string FloatJson(Number number) {
  if (std::isnan(number)) return "\"NaN\"";
  if (std::isinf(number)) return number > 0 ? "\"Infinity\"" : "\"-Infinity\"";
  char text[32];
  return std::string(text, std::to_chars(text, std::end(text), number).ptr);
}

absl::StatusOr<std::string> EnumJson(const avro_value_t& value) {
  int index = 0;
  RETURN_IF_ERROR(CheckAvro(avro_value_get_enum(&value, &index)));
  const avro_schema_t schema = avro_value_get_schema(&value);
  // The library does not check the index.
  if (index < 0 || index >= avro_schema_enum_number_of_symbols(schema)) {
    return MakeError(v1::INVALID_RECORD, "the enum ", avro_schema_name(schema), " has no symbol ",
                     index);
  }
  return QuoteJson(avro_schema_enum_get(schema, index));
}

absl::StatusOr<std::string> ScalarJson(const avro_value_t& value) {
  switch (avro_value_get_type(&value)) {
    case AVRO_NULL:
      return "null";
    case AVRO_BOOLEAN: {
      int truth = 0;
      RETURN_IF_ERROR(CheckAvro(avro_value_get_boolean(&value, &truth)));
      return truth != 0 ? "true" : "false";
    }
    case AVRO_INT32:
    case AVRO_INT64: {
      ASSIGN_OR_RETURN(const int64_t number, IntegerOf(value));
      return std::to_string(number);
    }
    case AVRO_FLOAT: {
      float number = 0;
      RETURN_IF_ERROR(CheckAvro(avro_value_get_float(&value, &number)));
      return FloatJson(number);
    }
    case AVRO_DOUBLE: {
      double number = 0;
      RETURN_IF_ERROR(CheckAvro(avro_value_get_double(&value, &number)));
      return FloatJson(number);
    }
    case AVRO_STRING: {
      const char* text = nullptr;
      size_t size_with_zero = 0;
      RETURN_IF_ERROR(CheckAvro(avro_value_get_string(&value, &text, &size_with_zero)));
      return QuoteJson({text, std::max<size_t>(size_with_zero, 1) - 1});
    }
    case AVRO_ENUM:
      return EnumJson(value);
    default: {
      ASSIGN_OR_RETURN(const std::string bytes, BytesOf(value));
      return QuoteJson(absl::Base64Escape(bytes));
    }
  }
}

// Returns the JSON for a field that JoinAvroSchema() has made for a logical type.
absl::StatusOr<std::string> LogicalJson(std::string_view name, const avro_value_t& field) {
  std::optional<std::string> text;
  if (name.starts_with(kTimeField)) {
    std::string type(name.substr(kTimeField.size()));
    std::ranges::replace(type, '_', '-');
    ASSIGN_OR_RETURN(const int64_t number, IntegerOf(field));
    text = TimeText(type, number);
  } else if (int64_t scale;
             absl::SimpleAtoi(std::string(name.substr(kDecimalField.size())), &scale)) {
    ASSIGN_OR_RETURN(const std::string bytes, BytesOf(field));
    text = DecimalText(bytes, scale);
  }
  if (text) return QuoteJson(*text);
  return ScalarJson(field);
}

absl::Status AppendAvroJson(const avro_value_t& value, std::string& json);

absl::Status AppendContainerJson(const avro_value_t& value, avro_type_t type, std::string& json) {
  size_t size = 0;
  RETURN_IF_ERROR(CheckAvro(avro_value_get_size(&value, &size)));
  json += type == AVRO_ARRAY ? '[' : '{';
  for (size_t i = 0; i < size; ++i) {
    avro_value_t child;
    const char* name = "";
    RETURN_IF_ERROR(CheckAvro(
        avro_value_get_by_index(&value, i, &child, type == AVRO_ARRAY ? nullptr : &name)));
    const std::string_view field = name;
    if (type == AVRO_RECORD && size == 1 &&
        (field.starts_with(kTimeField) || field.starts_with(kDecimalField))) {
      ASSIGN_OR_RETURN(const std::string logical, LogicalJson(field, child));
      json.replace(json.size() - 1, 1, logical);
      return absl::OkStatus();
    }
    if (i > 0) json += ',';
    if (type != AVRO_ARRAY) json += QuoteJson(field) + ':';
    RETURN_IF_ERROR(AppendAvroJson(child, json));
  }
  json += type == AVRO_ARRAY ? ']' : '}';
  return absl::OkStatus();
}

absl::Status AppendAvroJson(const avro_value_t& value, std::string& json) {
  const avro_type_t type = avro_value_get_type(&value);
  if (type == AVRO_RECORD || type == AVRO_MAP || type == AVRO_ARRAY)
    return AppendContainerJson(value, type, json);
  if (type == AVRO_UNION) {
    avro_value_t branch;
    RETURN_IF_ERROR(CheckAvro(avro_value_get_current_branch(&value, &branch)));
    return AppendAvroJson(branch, json);
  }
  ASSIGN_OR_RETURN(const std::string scalar, ScalarJson(value));
  json += scalar;
  return absl::OkStatus();
}

// `schema` comes from JoinAvroSchema(), and has this number of references.
absl::StatusOr<std::string> DecodeAvro(avro_schema_t schema, avro_value_iface_t* value_class,
                                       size_t references, const std::string& data) {
  const std::string bytes = std::string(references, '\0') + data;
  const std::shared_ptr<avro_reader_t_> reader(avro_reader_memory(bytes.data(), std::ssize(bytes)),
                                               &avro_reader_free);
  // The library allocates a string before it checks its length, and loses that memory after an
  // error. This function therefore first skips over the data, which checks all lengths.
  RETURN_IF_ERROR(CheckAvro(avro_skip_data(reader.get(), schema)));
  if (avro_skip(reader.get(), 1) == 0)
    return MakeError(v1::INVALID_RECORD, "it has more bytes than the schema describes");
  avro_reader_memory_set_source(reader.get(), bytes.data(), std::ssize(bytes));
  avro_value_t files;
  RETURN_IF_ERROR(CheckAvro(avro_generic_value_new(value_class, &files)));
  const std::shared_ptr<avro_value_t> owner(&files, &avro_value_decref);
  RETURN_IF_ERROR(CheckAvro(avro_value_read(reader.get(), &files)));
  avro_value_t value;
  RETURN_IF_ERROR(CheckAvro(avro_value_get_by_index(&files, references, &value, nullptr)));
  std::string json;
  RETURN_IF_ERROR(AppendAvroJson(value, json));
  return json;
}

}  // namespace

absl::StatusOr<DataDecoder> CompileAvro(const v1::decoder::Schema& schema) {
  // Confluent's serializers write a value of the type "bytes" without its length.
  if (const auto text = CompactJson(schema.files().rbegin()->text());
      text.ok() && (*text == R"("bytes")" || *text == R"({"type":"bytes"})")) {
    return DataDecoder([](const std::string& data) { return QuoteJson(absl::Base64Escape(data)); });
  }
  ASSIGN_OR_RETURN(const std::string text, JoinAvroSchema(schema));
  avro_schema_t parsed = nullptr;
  RETURN_IF_ERROR(CheckAvro(avro_schema_from_json_length(text.data(), text.size(), &parsed)));
  const std::shared_ptr<avro_obj_t> joined(parsed, &avro_schema_decref);
  avro_value_iface_t* const created = avro_generic_class_from_schema(parsed);
  if (created == nullptr) return MakeError(v1::INVALID_RECORD, avro_strerror());
  const std::shared_ptr<avro_value_iface_t> value_class(
      created, [](avro_value_iface_t* unused) { avro_value_iface_decref(unused); });
  const auto references = static_cast<size_t>(schema.files_size() - 1);
  return DataDecoder([joined, value_class, references](const std::string& data) {
    return DecodeAvro(joined.get(), value_class.get(), references, data);
  });
}

}  // namespace conclave::tools::schemas
