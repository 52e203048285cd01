#include "tools/schemas/formats/protobuf_decoder.h"

#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver.h>
#include <google/protobuf/util/type_resolver_util.h>

#include <map>
#include <memory>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/schemas/formats/json_text.h"

namespace conclave::tools::schemas {

namespace {

namespace protobuf = google::protobuf;

constexpr char kTypeUrlPrefix[] = "type.googleapis.com";

// Serializers never register the files below google/type and confluent, and the library does not
// have them. These are the fields of their common types.
const std::map<std::string, std::string>& UnregisteredFiles() {
  static const auto* const files = new std::map<std::string, std::string>{
      {"confluent/type/decimal.proto",
       "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 "
       "scale = 3; }"},
      {"google/type/date.proto",
       "package google.type; message Date { int32 year = 1; int32 month = 2; int32 day = 3; }"},
      {"google/type/decimal.proto", "package google.type; message Decimal { string value = 1; }"},
      {"google/type/latlng.proto",
       "package google.type; message LatLng { double latitude = 1; double longitude = 2; }"},
      {"google/type/money.proto",
       "package google.type; message Money { string currency_code = 1; int64 units = 2; int32 "
       "nanos = 3; }"},
      {"google/type/timeofday.proto",
       "package google.type; message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds "
       "= 3; int32 nanos = 4; }"},
  };
  return *files;
}

// Keeps the first error of the parser or of the pool.
struct FirstError : protobuf::io::ErrorCollector, protobuf::DescriptorPool::ErrorCollector {
#if GOOGLE_PROTOBUF_VERSION < 4022000
  void AddError(int line, int, const std::string& message) override {
    Keep(absl::StrCat("line ", line + 1), message);
  }
  void AddError(const std::string&, const std::string& element, const protobuf::Message*,
                ErrorLocation, const std::string& message) override {
    Keep(element, message);
  }
#else
  void RecordError(int line, int, absl::string_view message) override {
    Keep(absl::StrCat("line ", line + 1), message);
  }
  void RecordError(absl::string_view, absl::string_view element, const protobuf::Message*,
                   ErrorLocation, absl::string_view message) override {
    Keep(element, message);
  }
#endif

  void Keep(absl::string_view place, absl::string_view message) {
    if (text.empty()) text = absl::StrCat(place, ": ", message);
  }

  std::string text;
};

absl::StatusOr<protobuf::FileDescriptorProto> ParseProtoFile(const std::string& text) {
  protobuf::FileDescriptorProto file;
  if (std::string bytes; absl::Base64Unescape(text, &bytes) && file.ParseFromString(bytes))
    return file;
  file.Clear();
  FirstError error;
  protobuf::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  protobuf::io::Tokenizer tokenizer(&input, &error);
  protobuf::compiler::Parser parser;
  parser.RecordErrorsTo(&error);
  if (!parser.Parse(&tokenizer, &file)) return MakeError(v1::INVALID_RECORD, error.text);
  return file;
}

class ProtobufSchema {
 public:
  // A file that only defines options, such as confluent/meta.proto, may be missing.
  ProtobufSchema() { pool_.AllowUnknownDependencies(); }

  // The file that is added last has the messages of the records.
  absl::Status AddFile(const std::string& name, protobuf::FileDescriptorProto file) {
    file.set_name(name);
    for (const std::string& import : file.dependency()) RETURN_IF_ERROR(AddIfBuiltIn(import));
    FirstError error;
    file_ = pool_.BuildFileCollectingErrors(file, &error);
    return file_ != nullptr ? absl::OkStatus() : MakeError(v1::INVALID_RECORD, error.text);
  }

  absl::StatusOr<std::string> Decode(const std::string& data) {
    protobuf::io::CodedInputStream input(reinterpret_cast<const uint8_t*>(data.data()),
                                         static_cast<int>(data.size()));
    const protobuf::Descriptor* const type = ReadMessageType(input);
    if (type == nullptr)
      return MakeError(v1::INVALID_RECORD, "it names a message that the schema does not have");
    // The converter to JSON neither checks its input nor merges repeated parts, but the parser
    // does.
    const std::unique_ptr<protobuf::Message> message(factory_.GetPrototype(type)->New());
    if (!message->ParsePartialFromString(data.substr(static_cast<size_t>(input.CurrentPosition()))))
      return MakeError(v1::INVALID_RECORD, "it is not a valid message ", type->full_name());
    protobuf::util::JsonPrintOptions options;
#if GOOGLE_PROTOBUF_VERSION < 5026000
    options.always_print_primitive_fields = true;
#else
    options.always_print_fields_with_no_presence = true;
#endif
    options.preserve_proto_field_names = true;
    std::string json;
    const auto printed = protobuf::util::BinaryToJsonString(
        resolver_.get(), absl::StrCat(kTypeUrlPrefix, "/", type->full_name()),
        message->SerializePartialAsString(), &json, options);
    if (!printed.ok()) return MakeError(v1::INVALID_RECORD, std::string(printed.message()));
    return CompactJson(json);
  }

 private:
  absl::Status AddIfBuiltIn(const std::string& name) {
    if (pool_.FindFileByName(name) != nullptr) return absl::OkStatus();
    protobuf::FileDescriptorProto file;
    if (const auto known = UnregisteredFiles().find(name); known != UnregisteredFiles().end()) {
      ASSIGN_OR_RETURN(file, ParseProtoFile("syntax = 'proto3'; " + known->second));
      return AddFile(name, std::move(file));
    }
    const auto* built_in = protobuf::DescriptorPool::generated_pool()->FindFileByName(name);
    if (built_in == nullptr || !name.starts_with("google/protobuf/")) return absl::OkStatus();
    built_in->CopyTo(&file);
    return AddFile(name, std::move(file));
  }

  // Reads a count, and that many indexes of nested messages. A count of 0 means the first message.
  const protobuf::Descriptor* ReadMessageType(protobuf::io::CodedInputStream& input) const {
    // The numbers have the zigzag encoding, in which the odd ones are negative.
    const auto read = [&input] {
      uint32_t number = 0;
      return input.ReadVarint32(&number) && number % 2 == 0 ? static_cast<int>(number / 2) : -1;
    };
    const int count = read();
    const int first = count > 0 ? read() : count;
    if (first < 0 || first >= file_->message_type_count()) return nullptr;
    const protobuf::Descriptor* type = file_->message_type(first);
    for (int i = 1; i < count; ++i) {
      const int index = read();
      if (index < 0 || index >= type->nested_type_count()) return nullptr;
      type = type->nested_type(index);
    }
    return type;
  }

  protobuf::DescriptorPool pool_;
  protobuf::DynamicMessageFactory factory_{&pool_};
  const std::unique_ptr<protobuf::util::TypeResolver> resolver_{
      protobuf::util::NewTypeResolverForDescriptorPool(kTypeUrlPrefix, &pool_)};
  const protobuf::FileDescriptor* file_ = nullptr;
};

}  // namespace

absl::StatusOr<DataDecoder> CompileProtobuf(const v1::decoder::Schema& schema) {
  const auto compiled = std::make_shared<ProtobufSchema>();
  for (const v1::decoder::SchemaFile& file : schema.files()) {
    ASSIGN_OR_RETURN(auto parsed, ParseProtoFile(file.text()));
    RETURN_IF_ERROR(
        compiled->AddFile(file.name().empty() ? "(schema)" : file.name(), std::move(parsed)));
  }
  return DataDecoder([compiled](const std::string& data) { return compiled->Decode(data); });
}

}  // namespace conclave::tools::schemas
