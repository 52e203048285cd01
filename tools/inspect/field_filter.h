#ifndef CONCLAVE_TOOLS_INSPECT_FIELD_FILTER_H_
#define CONCLAVE_TOOLS_INSPECT_FIELD_FILTER_H_

#include <optional>
#include <string>
#include <string_view>

namespace conclave::tools {

// Selects JSON texts by one of their fields.
class FieldFilter {
 public:
  // `condition` is "PATH=VALUE", or "PATH" for a field that exists and is not null. PATH has the
  // names of nested fields with dots between them, such as "customer.city". If PATH reaches an
  // array, at least one element must match. VALUE is a string without its quotes, a number, true,
  // false or null.
  explicit FieldFilter(const std::string& condition);

  // Returns true if `json` meets the condition. Returns false for a text that is not JSON. It is
  // safe to pass untrusted input.
  bool Matches(std::string_view json) const;

 private:
  std::string path_;
  std::optional<std::string> value_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_INSPECT_FIELD_FILTER_H_
