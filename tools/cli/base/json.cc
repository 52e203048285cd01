#include "tools/cli/base/json.h"

#include <nlohmann/json.hpp>
#include <utility>

namespace conclave::tools {
namespace {

using Library = nlohmann::ordered_json;

// Text of users may be invalid UTF-8. Invalid bytes are replaced.
std::string Dump(const Library& value, int indentation) {
  return value.dump(indentation, ' ', false, Library::error_handler_t::replace);
}

}  // namespace

Json::Json(double value) : text_(Dump(value, -1)) {}

Json::Json(std::string_view value) : text_(Dump(std::string(value), -1)) {}

Json::Json(std::initializer_list<JsonMember> members) : text_("{}") {
  for (const JsonMember& member : members) Set(member.name, member.value);
}

Json Json::FromText(std::string text) {
  Json json;
  json.text_ = std::move(text);
  return json;
}

void Json::Set(std::string_view name, const Json& value) {
  Insert(Json(name).text_ + ":" + value.text_);
}

void Json::Insert(std::string_view element) {
  const char end = text_.back();
  text_.pop_back();
  if (text_.size() > 1) text_ += ',';
  text_ += element;
  text_ += end;
}

std::string Json::ToPrettyText() const { return Dump(Library::parse(text_), 2); }

}  // namespace conclave::tools
