#ifndef CONCLAVE_TOOLS_CLI_BASE_JSON_H_
#define CONCLAVE_TOOLS_CLI_BASE_JSON_H_

#include <concepts>
#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>
#include <type_traits>

namespace conclave::tools {

struct JsonMember;

// A JSON value for the output of a command. It is built with the same syntax as nlohmann::json:
//
//   Json json = {{"name", "t"}, {"partitions", 3}};
//
// Arrays are different: create them with Array(), and add the values one by one.
//
// This class exists because the header of that library costs several seconds in every file that
// includes it. Code that reads JSON uses the library directly.
class Json {
 public:
  Json(std::nullptr_t = nullptr) : text_("null") {}
  Json(double value);
  Json(std::string_view value);
  Json(const std::string& value) : Json(std::string_view(value)) {}
  Json(const char* value) : Json(std::string_view(value)) {}
  template <std::integral T>
  Json(T value) : text_(ToText(value)) {}
  // Creates a JSON object. The member names must be unique.
  Json(std::initializer_list<JsonMember> members);

  static Json Array() { return FromText("[]"); }
  static Json Object() { return FromText("{}"); }
  // Wraps already serialized JSON, which must be valid.
  static Json FromText(std::string text);

  // Appends a value to an array.
  void Add(const Json& value) { Insert(value.text_); }
  // Adds a member to an object.
  void Set(std::string_view name, const Json& value);

  // Returns the value as compact JSON text.
  const std::string& text() const { return text_; }
  // The value with line breaks and an indentation of two spaces.
  std::string ToPrettyText() const;

 private:
  template <std::integral T>
  static std::string ToText(T value) {
    if constexpr (std::is_same_v<T, bool>) return value ? "true" : "false";
    return std::to_string(value);
  }
  // Inserts an element before the closing bracket.
  void Insert(std::string_view element);

  std::string text_;
};

struct JsonMember {
  std::string_view name;
  Json value;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_JSON_H_
