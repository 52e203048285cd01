#include "tools/schemas/wire_format.h"

#include <cstdint>

#include "absl/strings/escaping.h"

namespace conclave::tools::schemas {

namespace {

std::optional<FramedData> SplitNumber(std::string_view bytes) {
  if (bytes.size() < 5 || bytes[0] != 0) return std::nullopt;
  uint32_t id = 0;
  for (const char byte : bytes.substr(1, 4)) id = id << 8 | static_cast<uint8_t>(byte);
  // Registries assign only positive ids. Small keys of the type long begin with five zeros.
  if (static_cast<int32_t>(id) <= 0) return std::nullopt;
  return FramedData{std::to_string(id), std::string(bytes.substr(5))};
}

std::optional<FramedData> SplitGuid(std::string_view bytes) {
  if (bytes.size() < 17 || bytes[0] != 1) return std::nullopt;
  std::string guid = absl::BytesToHexString({bytes.data() + 1, 16});
  for (const size_t position : {8, 13, 18, 23}) guid.insert(position, "-");
  return FramedData{guid, std::string(bytes.substr(17))};
}

std::optional<FramedData> FindFrame(const RecordView& record, std::string_view header_name,
                                    std::optional<std::string_view> bytes) {
  if (!bytes) return std::nullopt;
  // As in Confluent's deserializers, the last header with the name counts.
  for (auto header = record.headers.rbegin(); header != record.headers.rend(); ++header) {
    if (header->key != header_name || !header->value) continue;
    auto framed = SplitGuid(*header->value);
    if (!framed) framed = SplitNumber(*header->value);
    if (!framed) break;
    framed->data += *bytes;
    return framed;
  }
  return SplitNumber(*bytes);
}

}  // namespace

std::optional<FramedData> FramedKeyOf(const RecordView& record) {
  return FindFrame(record, "__key_schema_id", record.key);
}

std::optional<FramedData> FramedValueOf(const RecordView& record) {
  return FindFrame(record, "__value_schema_id", record.value);
}

bool IsGuid(std::string_view schema_id) { return schema_id.find('-') != std::string_view::npos; }

}  // namespace conclave::tools::schemas
