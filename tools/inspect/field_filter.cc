#include "tools/inspect/field_filter.h"

#include <nlohmann/json.hpp>
#include <vector>

#include "absl/strings/numbers.h"

namespace conclave::tools {

namespace {

// Follows the events of the parser, and builds no tree. So its memory does not grow with the text.
class FieldFinder : public nlohmann::json::json_sax_t {
 public:
  FieldFinder(std::string_view path, const std::optional<std::string>& value)
      : value_(value), rest_(path) {
    if (double number = 0; value && absl::SimpleAtod(*value, &number)) number_ = number;
  }

  bool is_found() const { return is_found_; }

  bool null() override { return Note(value_ == "null"); }
  bool boolean(bool value) override { return NoteText(value ? "true" : "false"); }
  bool number_integer(int64_t value) override { return NoteText(std::to_string(value)); }
  bool number_unsigned(uint64_t value) override { return NoteText(std::to_string(value)); }
  bool number_float(double value, const std::string& text) override {
    // An integer beyond 64 bits arrives here, too. Only its text is exact.
    const bool is_integer = text.find_first_of(".eE") == std::string::npos;
    Note(!is_integer && number_ == value);
    return NoteText(text);
  }
  bool string(std::string& value) override { return NoteText(value); }
  bool binary(binary_t&) override { return true; }
  bool start_array(size_t) override { return Note(!value_); }
  bool end_array() override { return true; }

  bool start_object(size_t) override {
    Note(!value_);
    if (ignored_objects_ > 0 || !rest_ || rest_->empty()) {
      ++ignored_objects_;
    } else {
      rests_.push_back(*rest_);
    }
    return true;
  }

  bool key(std::string& name) override {
    if (ignored_objects_ > 0) return true;
    const std::string_view rest = rests_.back();
    rest_.reset();
    if (rest == name) {
      rest_ = "";
    } else if (rest.starts_with(name) && rest[name.size()] == '.') {
      rest_ = rest.substr(name.size() + 1);
    }
    return true;
  }

  bool end_object() override {
    if (ignored_objects_ > 0) {
      --ignored_objects_;
    } else {
      rest_ = rests_.back();
      rests_.pop_back();
    }
    return true;
  }

  bool parse_error(size_t, const std::string&, const nlohmann::json::exception&) override {
    return false;
  }

 private:
  bool NoteText(const std::string& text) { return Note(!value_ || value_ == text); }
  bool Note(bool is_wanted) {
    if (is_wanted && ignored_objects_ == 0 && rest_ && rest_->empty()) is_found_ = true;
    return true;
  }

  const std::optional<std::string>& value_;
  // `value_` as a number, if it is one.
  std::optional<double> number_;
  // The part of the path below the current value. Nullopt if that value is not on the path.
  std::optional<std::string_view> rest_;
  // The rest of the path for each open object that is on the path.
  std::vector<std::string_view> rests_;
  // The number of open objects that are not on the path.
  size_t ignored_objects_ = 0;
  bool is_found_ = false;
};

}  // namespace

FieldFilter::FieldFilter(const std::string& condition) {
  const size_t equals = condition.find('=');
  path_ = condition.substr(0, equals);
  if (equals != std::string::npos) value_ = condition.substr(equals + 1);
}

bool FieldFilter::Matches(std::string_view json) const {
  FieldFinder finder(path_, value_);
  return nlohmann::json::sax_parse(json, &finder) && finder.is_found();
}

}  // namespace conclave::tools
