#include "tools/cli/records/record_template.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/base/time_parser.h"

namespace conclave::tools {
namespace {

constexpr std::string_view kHeaderPrefix = "header:";

absl::Status BadTemplate(const std::string& what) { return MakeError(v1::INVALID_REQUEST, what); }

// Returns the character that an escape stands for. `escaped` is the character after the backslash.
std::optional<char> Unescape(char escaped) {
  switch (escaped) {
    case 'n':
      return '\n';
    case 't':
      return '\t';
    case '0':
      return '\0';
    case '\\':
    case '{':
      return escaped;
    default:
      return std::nullopt;
  }
}

void AppendBytes(std::string& output, const std::optional<std::string_view>& bytes) {
  if (bytes) output.append(*bytes);
}

void AppendHeaders(std::string& output, const std::vector<HeaderView>& headers) {
  for (size_t i = 0; i < headers.size(); ++i) {
    if (i > 0) output += ',';
    output.append(headers[i].key);
    output += '=';
    AppendBytes(output, headers[i].value);
  }
}

}  // namespace

absl::StatusOr<RecordTemplate::Part> RecordTemplate::ParseField(std::string_view name) {
  static constexpr std::pair<std::string_view, Field> kFields[] = {
      {"topic", Field::kTopic}, {"partition", Field::kPartition}, {"offset", Field::kOffset},
      {"time", Field::kTime},   {"timestamp", Field::kTimestamp}, {"key", Field::kKey},
      {"value", Field::kValue}, {"headers", Field::kHeaders},
  };
  if (name.substr(0, kHeaderPrefix.size()) == kHeaderPrefix) {
    return Part{Field::kHeader, std::string(name.substr(kHeaderPrefix.size()))};
  }
  std::string known;
  for (const auto& [field_name, field] : kFields) {
    if (name == field_name) return Part{field, ""};
    known += "{" + std::string(field_name) + "}, ";
  }
  return BadTemplate(absl::StrCat("there is no field {", ToValidUtf8(name), "}; the fields are ",
                                  known, "and {header:NAME}; write \\{ for a brace"));
}

absl::StatusOr<RecordTemplate> RecordTemplate::Parse(std::string_view text) {
  RecordTemplate parsed;
  std::string plain;
  const auto add_plain = [&] {
    if (!plain.empty()) parsed.parts_.push_back({Field::kText, std::exchange(plain, "")});
  };
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\') {
      const auto character = ++i < text.size() ? Unescape(text[i]) : std::nullopt;
      if (!character)
        return BadTemplate("after a backslash only n, t, 0, { or another backslash is allowed");
      plain += *character;
    } else if (text[i] == '{') {
      const size_t end = text.find('}', i);
      if (end == std::string_view::npos) return BadTemplate("a field has no closing brace");
      ASSIGN_OR_RETURN(auto field, ParseField(text.substr(i + 1, end - i - 1)));
      add_plain();
      parsed.parts_.push_back(std::move(field));
      i = end;
    } else {
      plain += text[i];
    }
  }
  add_plain();
  return parsed;
}

void RecordTemplate::AppendTo(std::string& output, const client::TopicPartition& partition,
                              const RecordView& record) const {
  for (const Part& part : parts_) {
    switch (part.field) {
      case Field::kText:
        output += part.text;
        break;
      case Field::kTopic:
        output += partition.topic;
        break;
      case Field::kPartition:
        absl::StrAppend(&output, partition.partition.value());
        break;
      case Field::kOffset:
        absl::StrAppend(&output, record.offset.value());
        break;
      case Field::kTime:
        output += IsoTimeText(record.timestamp_ms);
        break;
      case Field::kTimestamp:
        absl::StrAppend(&output, record.timestamp_ms);
        break;
      case Field::kKey:
        AppendBytes(output, record.key);
        break;
      case Field::kValue:
        AppendBytes(output, record.value);
        break;
      case Field::kHeaders:
        AppendHeaders(output, record.headers);
        break;
      case Field::kHeader: {
        const auto header = std::find_if(record.headers.begin(), record.headers.end(),
                                         [&](const HeaderView& h) { return h.key == part.text; });
        if (header != record.headers.end()) AppendBytes(output, header->value);
        break;
      }
    }
  }
}

}  // namespace conclave::tools
