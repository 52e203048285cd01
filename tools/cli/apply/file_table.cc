#include "tools/cli/apply/file_table.h"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <sstream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/base/suggest.h"

// The program also contains common/data/config/settings_file.cc, which must have the same values.
#define TOML_EXCEPTIONS 0
#define TOML_ENABLE_UNRELEASED_FEATURES 0
#include <toml++/toml.h>

namespace conclave::tools {

struct FileTable::Node {
  // Owns `table`.
  std::shared_ptr<const toml::table> file;
  const toml::table* table;
};

namespace {

absl::Status ErrorAt(const toml::source_region& place, std::string_view what) {
  return MakeError(v1::INVALID_CONFIG, place.path ? *place.path : "", ":", place.begin.line, ": ",
                   std::string(what));
}

absl::StatusOr<std::string> ScalarOf(const toml::node& node, const std::string& key) {
  if (const auto* text = node.as_string()) return text->get();
  if (const auto* number = node.as_integer()) return absl::StrCat(number->get());
  if (const auto* flag = node.as_boolean()) return std::string(flag->get() ? "true" : "false");
  if (const auto* number = node.as_floating_point()) {
    // This is the shortest text that stands for the same number.
    char text[32];
    return std::string(text, std::to_chars(text, std::end(text), number->get()).ptr);
  }
  return ErrorAt(node.source(), key + " must be a text in quotes, a number, true or false");
}

absl::Status AddFlattened(const toml::table& table, const std::string& prefix,
                          std::map<std::string, std::string>& values) {
  for (const auto& [name, node] : table) {
    const std::string key = prefix + std::string(name.str());
    if (const toml::table* inner = node.as_table()) {
      RETURN_IF_ERROR(AddFlattened(*inner, key + ".", values));
      continue;
    }
    ASSIGN_OR_RETURN(std::string value, ScalarOf(node, key));
    if (!values.emplace(key, std::move(value)).second) {
      return ErrorAt(node.source(), key + " is set twice; remove one of the lines");
    }
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<FileTable> FileTable::Parse(std::string_view text, const std::string& file_name) {
  toml::parse_result result = toml::parse(text, std::string_view(file_name));
  if (!result) {
    return ErrorAt(result.error().source(),
                   "this is not valid TOML: " + std::string(result.error().description()));
  }
  const auto file = std::make_shared<const toml::table>(std::move(result).table());
  return FileTable(std::make_shared<const Node>(Node{file, file.get()}));
}

bool FileTable::Has(const std::string& key) const { return node_->table->contains(key); }

absl::Status FileTable::CheckKeys(const std::vector<std::string>& known) const {
  for (const auto& [name, node] : *node_->table) {
    const std::string key(name.str());
    if (std::ranges::find(known, key) != known.end()) continue;
    const std::string nearest = Nearest(key, known);
    return Error(absl::StrCat("the key \"", key, "\" is unknown here; ",
                              nearest.empty() ? "use " + absl::StrJoin(known, ", ")
                                              : "did you mean \"" + nearest + "\"?"),
                 key);
  }
  return absl::OkStatus();
}

absl::StatusOr<std::optional<std::string>> FileTable::Text(const std::string& key) const {
  const toml::node* node = node_->table->get(key);
  if (node == nullptr) return std::nullopt;
  if (node->is_string() && !node->as_string()->get().empty()) return node->as_string()->get();
  return Error(key + " must be a text in quotes that is not empty", key);
}

absl::StatusOr<std::vector<std::string>> FileTable::Texts(const std::string& key) const {
  std::vector<std::string> texts;
  const toml::node* node = node_->table->get(key);
  if (node == nullptr) return texts;
  const auto add = [&texts](const toml::node& one) {
    texts.push_back(one.is_string() ? one.as_string()->get() : "");
  };
  if (node->is_array()) {
    for (const toml::node& element : *node->as_array()) add(element);
  } else {
    add(*node);
  }
  if (!texts.empty() && std::ranges::count(texts, "") == 0) return texts;
  return Error(key + " must be a text in quotes, or a list of them; neither may be empty", key);
}

absl::StatusOr<std::optional<std::string>> FileTable::Scalar(const std::string& key) const {
  const toml::node* node = node_->table->get(key);
  if (node == nullptr) return std::nullopt;
  ASSIGN_OR_RETURN(std::string text, ScalarOf(*node, key));
  return text;
}

absl::StatusOr<std::optional<int32_t>> FileTable::Count(const std::string& key) const {
  const toml::node* node = node_->table->get(key);
  if (node == nullptr) return std::nullopt;
  const int64_t number = node->is_integer() ? node->as_integer()->get() : 0;
  if (number >= 1 && number <= INT32_MAX) return static_cast<int32_t>(number);
  return Error(absl::StrCat(key, " must be a number from 1 to ", INT32_MAX, ", without quotes"),
               key);
}

absl::StatusOr<bool> FileTable::Flag(const std::string& key) const {
  const toml::node* node = node_->table->get(key);
  if (node == nullptr) return false;
  if (node->is_boolean()) return node->as_boolean()->get();
  return Error(key + " must be true or false, without quotes", key);
}

absl::StatusOr<std::vector<FileTable>> FileTable::Tables(const std::string& key) const {
  std::vector<FileTable> tables;
  const toml::node* node = node_->table->get(key);
  if (node == nullptr) return tables;
  const toml::array* array = node->as_array();
  if (array == nullptr || !(array->empty() || array->is_array_of_tables())) {
    return Error(absl::StrCat("begin each ", key, " with the line [[", key, "]]"), key);
  }
  for (const toml::node& element : *array) {
    tables.push_back(
        FileTable(std::make_shared<const Node>(Node{node_->file, element.as_table()})));
  }
  return tables;
}

absl::StatusOr<std::map<std::string, std::string>> FileTable::FlatTable(
    const std::string& key) const {
  std::map<std::string, std::string> values;
  const toml::node* node = node_->table->get(key);
  if (node == nullptr) return values;
  if (!node->is_table()) return Error(key + " must be a table of keys and values", key);
  RETURN_IF_ERROR(AddFlattened(*node->as_table(), "", values));
  return values;
}

absl::Status FileTable::Error(std::string_view what, const std::string& key) const {
  const toml::node* node = node_->table->get(key);
  return ErrorAt(node != nullptr ? node->source() : node_->table->source(), what);
}

std::string FileTable::ToJson() const {
  std::ostringstream out;
  out << toml::json_formatter(*node_->table);
  return out.str();
}

std::string TomlString(const std::string& text) {
  const toml::value<std::string> value(text);
  std::ostringstream out;
  // Without flags, the formatter escapes all characters that are not printable ASCII.
  out << toml::toml_formatter(value, toml::format_flags::none);
  return out.str();
}

}  // namespace conclave::tools
