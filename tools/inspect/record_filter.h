#ifndef CONCLAVE_TOOLS_INSPECT_RECORD_FILTER_H_
#define CONCLAVE_TOOLS_INSPECT_RECORD_FILTER_H_

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/data/record/record_view.h"
#include "tools/inspect/field_filter.h"

namespace conclave::tools {

// Selects records by their key, their headers, their text and their fields. By default all records
// match.
class RecordFilter {
 public:
  // Selects only records with exactly this key.
  void RequireKey(std::string key) { key_ = std::move(key); }
  // Selects only records with this header. `header` is a name, or "name=value" if the value must be
  // equal, too. If a record has several headers with the name, one of them must match.
  void RequireHeader(const std::string& header);

  // Selects only records with this text in their key, their value or the value of a header. Upper
  // and lower case of ASCII letters count as equal.
  void RequireText(std::string_view text);

  // Selects only records whose value is JSON with this field. FieldFilter explains the condition.
  void RequireField(const std::string& condition) { fields_.emplace_back(condition); }
  bool requires_fields() const { return !fields_.empty(); }

  // Returns true if the record matches all requirements.
  bool Matches(const RecordView& record) const;
  // Checks only the requirements of RequireHeader(), for which a record need not be decoded.
  bool MatchesHeaders(const RecordView& record) const;

 private:
  struct Header {
    std::string name;
    std::optional<std::string> value;
  };

  bool HasText(const RecordView& record) const;

  std::optional<std::string> key_;
  std::vector<Header> headers_;
  std::vector<FieldFilter> fields_;
  // The search text from RequireText(), in lower case.
  std::string text_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_INSPECT_RECORD_FILTER_H_
