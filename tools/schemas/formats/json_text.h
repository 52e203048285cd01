#ifndef CONCLAVE_TOOLS_SCHEMAS_FORMATS_JSON_TEXT_H_
#define CONCLAVE_TOOLS_SCHEMAS_FORMATS_JSON_TEXT_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace conclave::tools::schemas {

// Returns a JSON string with its quotes. Bytes that are not UTF-8 become U+FFFD.
std::string QuoteJson(std::string_view text);

// Returns the JSON in one line, and replaces unnecessary escape sequences by their characters, so
// that a text search finds these characters. Numbers keep all their digits. Returns INVALID_RECORD
// if the text is not JSON.
absl::StatusOr<std::string> CompactJson(const std::string& text);

}  // namespace conclave::tools::schemas

#endif  // CONCLAVE_TOOLS_SCHEMAS_FORMATS_JSON_TEXT_H_
