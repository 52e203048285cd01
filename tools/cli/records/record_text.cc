#include "tools/cli/records/record_text.h"

#include <cstdint>
#include <functional>
#include <limits>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/base/cli.h"

namespace conclave::tools {
namespace {

constexpr int kMaxJsonDepth = 100;

using Document = nlohmann::ordered_json;

absl::Status BadRecord(const std::string& what) { return MakeError(v1::INVALID_RECORD, what); }

Document BytesToJson(const std::optional<std::string_view>& bytes) {
  if (!bytes) return nullptr;
  if (IsValidUtf8(*bytes)) return std::string(*bytes);
  return Document{{"base64", absl::Base64Escape(absl::string_view(bytes->data(), bytes->size()))}};
}

// Returns the members for the key or the value, each after a comma.
std::string PartToJson(const char* name, const std::optional<std::string_view>& bytes,
                       const std::optional<schemas::DecodedPart>& part) {
  const std::string start = absl::StrCat(",\"", name);
  if (part && part->status.ok())
    return absl::StrCat(start, "\":", part->json, start, "_schema_id\":\"", part->schema_id, "\"");
  std::string members = absl::StrCat(start, "\":", BytesToJson(bytes).dump());
  if (part) {
    absl::StrAppend(&members, start,
                    "_error\":", Document(ToValidUtf8(std::string(part->status.message()))).dump());
  }
  return members;
}

absl::StatusOr<std::optional<std::string>> BytesFromJson(const std::string& name,
                                                         const Document& json) {
  if (json.is_null()) return std::optional<std::string>();
  if (json.is_string()) return std::optional<std::string>(json.get<std::string>());
  if (json.is_object() && json.size() == 1 && json.contains("base64") &&
      json["base64"].is_string()) {
    std::string bytes;
    if (!absl::Base64Unescape(json["base64"].get<std::string>(), &bytes)) {
      return BadRecord(absl::StrCat("the base64 text of \"", name, "\" is not valid"));
    }
    return std::optional<std::string>(std::move(bytes));
  }
  return BadRecord(
      absl::StrCat("\"", name, "\" is neither a string nor null nor {\"base64\": \"…\"}"));
}

absl::Status HeadersFromObject(const Document& json, client::ProducerRecord& record) {
  for (const auto& [name, member] : json.items()) {
    ASSIGN_OR_RETURN(auto value, BytesFromJson(absl::StrCat("headers.", name), member));
    record.headers.emplace_back(name, std::move(value));
  }
  return absl::OkStatus();
}

absl::Status HeadersFromJson(const Document& json, client::ProducerRecord& record) {
  if (json.is_object()) return HeadersFromObject(json, record);
  if (!json.is_array()) {
    return BadRecord(
        "\"headers\" is neither an object {NAME: VALUE, …} nor a list of {\"key\": …, \"value\": "
        "…}");
  }
  for (const Document& item : json) {
    if (!item.is_object() || !item.contains("key")) {
      return BadRecord("a header is not an object {\"key\": …, \"value\": …}");
    }
    auto& [key, value] = record.headers.emplace_back();
    for (const auto& [name, member] : item.items()) {
      if (name != "key" && name != "value") {
        return BadRecord(
            absl::StrCat("unknown member of a header: \"", name, "\"; a header has key and value"));
      }
      ASSIGN_OR_RETURN(auto bytes, BytesFromJson(absl::StrCat("headers.", name), member));
      if (name == "value") {
        value = std::move(bytes);
      } else if (bytes) {
        key = *std::move(bytes);
      } else {
        return BadRecord("a header's key is null");
      }
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<int64_t> NumberFromJson(const std::string& name, const Document& json, int64_t max) {
  if (json.is_number_unsigned() && json.get<uint64_t>() <= static_cast<uint64_t>(max)) {
    return json.get<int64_t>();
  }
  return BadRecord(absl::StrCat("\"", name, "\" is not a whole number from 0 to ", max));
}

// Returns the JSON library's error text without the library's own prefix, and limited in length.
// The library's text is, for example, "[json.exception.parse_error.101] parse error at line 1,
// column 7: syntax error while parsing value - ...".
absl::Status NotJson(const Document::exception& error) {
  constexpr size_t kLongestText = 300;
  std::string text = error.what();
  std::string place;
  if (const auto* parse = dynamic_cast<const Document::parse_error*>(&error)) {
    place = absl::StrCat(" at byte ", parse->byte);
    if (const size_t colon = text.find(": "); colon != std::string::npos) text.erase(0, colon + 2);
  } else if (const size_t bracket = text.find("] "); bracket != std::string::npos) {
    text.erase(0, bracket + 2);
  }
  const bool cut = text.size() > kLongestText;
  if (cut) text.resize(kLongestText);
  return BadRecord(
      absl::StrCat("the line is not valid JSON", place, ": ", ToValidUtf8(text), cut ? "…" : ""));
}

// Finds a member that an object has twice. The JSON library would keep only one of the two. It
// also limits the depth.
class RepeatedMember {
 public:
  bool operator()(int depth, Document::parse_event_t event, Document& parsed) {
    // The library copies nested values recursively, so they could overflow the stack.
    is_too_deep_ = is_too_deep_ || depth > kMaxJsonDepth;
    if (is_too_deep_) return false;
    if (event == Document::parse_event_t::object_start) {
      names_.emplace_back();
    } else if (event == Document::parse_event_t::object_end) {
      names_.pop_back();
    } else if (event == Document::parse_event_t::key) {
      const auto& name = parsed.get_ref<const std::string&>();
      if (!names_.back().insert(name).second && name_.empty()) name_ = name;
    }
    return true;
  }
  const std::string& name() const { return name_; }
  bool is_too_deep() const { return is_too_deep_; }

 private:
  // For each JSON object that the parser has not completed: the names of its members so far.
  std::vector<std::set<std::string>> names_;
  std::string name_;
  bool is_too_deep_ = false;
};

}  // namespace

absl::StatusOr<client::ProducerRecord> RecordFromLine(
    std::string line, const std::optional<std::string>& key_separator) {
  client::ProducerRecord record;
  if (!key_separator) {
    record.value = std::move(line);
    return record;
  }
  const size_t at = line.find(*key_separator);
  if (at == std::string::npos) {
    return BadRecord(absl::StrCat(
        "the line has no key separator \"", *key_separator,
        "\"; add a key, or use --format json if the topic accepts records without a key"));
  }
  record.key = line.substr(0, at);
  record.value = line.substr(at + key_separator->size());
  return record;
}

absl::StatusOr<std::string> KeySeparatorFromText(std::string_view text) {
  if (text.empty()) {
    return MakeError(v1::INVALID_REQUEST, "the separator must have at least one character");
  }
  std::string separator;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\\') {
      separator += text[i];
      continue;
    }
    const char next = ++i < text.size() ? text[i] : '\0';
    if (next != 't' && next != '\\') {
      return MakeError(v1::INVALID_REQUEST,
                       "after a backslash only t (for a tab) or another backslash is allowed");
    }
    separator += next == 't' ? '\t' : '\\';
  }
  return separator;
}

absl::StatusOr<client::ProducerRecord> RecordFromJson(const std::string& line) {
  Document json;
  RepeatedMember repeated;
  try {
    json = Document::parse(line, std::ref(repeated));
  } catch (const Document::exception& error) {
    return NotJson(error);
  }
  if (repeated.is_too_deep())
    return BadRecord(absl::StrCat("the JSON has more than ", kMaxJsonDepth, " nested levels"));
  if (!repeated.name().empty()) {
    return BadRecord(absl::StrCat("the member \"", ToValidUtf8(repeated.name()),
                                  "\" is in the same object twice"));
  }
  if (!json.is_object()) {
    return BadRecord(
        absl::StrCat("the line is JSON, but not an object: a record is written as "
                     "{\"key\": …, \"value\": …}, and this is a value of type ",
                     json.type_name()));
  }
  if (json.contains("key_schema_id") || json.contains("value_schema_id")) {
    return BadRecord(
        "the record was decoded with a schema registry (it has key_schema_id or value_schema_id), "
        "so it lacks its original bytes. To copy such records, read them with 'conclave consume "
        "--format json' without --schema-registry");
  }
  client::ProducerRecord record;
  for (const auto& [name, member] : json.items()) {
    if (name == "key" || name == "value") {
      ASSIGN_OR_RETURN(auto bytes, BytesFromJson(name, member));
      (name == "key" ? record.key : record.value) = std::move(bytes);
    } else if (name == "headers") {
      RETURN_IF_ERROR(HeadersFromJson(member, record));
    } else if (name == "partition") {
      ASSIGN_OR_RETURN(const auto number,
                       NumberFromJson(name, member, std::numeric_limits<int32_t>::max()));
      record.partition = PartitionIndex(static_cast<int32_t>(number));
    } else if (name == "timestamp" && !member.is_number_unsigned() && member == -1) {
      // 'conclave consume' prints this value for a record without a timestamp.
      record.timestamp_ms = -1;
    } else if (name == "timestamp") {
      ASSIGN_OR_RETURN(const auto number,
                       NumberFromJson(name, member, std::numeric_limits<int64_t>::max()));
      record.timestamp_ms = number;
    } else if (name != "topic" && name != "offset") {
      return BadRecord(
          absl::StrCat("unknown member of a record: \"", name,
                       "\"; a record has key, value, headers, partition and timestamp"));
    }
  }
  return record;
}

std::string RecordToJson(const client::TopicPartition& partition, const RecordView& record,
                         const schemas::DecodedRecord& decoded) {
  Document headers = Document::array();
  for (const HeaderView& header : record.headers) {
    headers.push_back({{"key", BytesToJson(header.key)}, {"value", BytesToJson(header.value)}});
  }
  // Decoded JSON is copied as text, because a parser would round its large numbers.
  return absl::StrCat(
      "{\"topic\":", Document(partition.topic).dump(),
      ",\"partition\":", partition.partition.value(), ",\"offset\":", record.offset.value(),
      ",\"timestamp\":", record.timestamp_ms, PartToJson("key", record.key, decoded.key),
      PartToJson("value", record.value, decoded.value), ",\"headers\":", headers.dump(), "}");
}

}  // namespace conclave::tools
