#ifndef CONCLAVE_TOOLS_CLI_RECORDS_RECORD_FILTER_H_
#define CONCLAVE_TOOLS_CLI_RECORDS_RECORD_FILTER_H_

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/record/record_view.h"

namespace conclave::tools {

// Selects records by their key and their headers. By default all records match.
class RecordFilter {
 public:
  // Selects only records with exactly this key.
  void RequireKey(std::string key) { key_ = std::move(key); }
  // Selects only records with this header. `header` is a name, or "name=value" if the value must be
  // equal, too. If a record has several headers with the name, one of them must match.
  void RequireHeader(const std::string& header);

  // Returns true if the record matches all requirements.
  bool Matches(const RecordView& record) const;

 private:
  struct Header {
    std::string name;
    std::optional<std::string> value;
  };

  std::optional<std::string> key_;
  std::vector<Header> headers_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RECORDS_RECORD_FILTER_H_
