#include "tools/schemas/formats/json_text.h"

#include <nlohmann/json.hpp>

#include "common/base/error/error.h"

namespace conclave::tools::schemas {

std::string QuoteJson(std::string_view text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

absl::StatusOr<std::string> CompactJson(const std::string& text) {
  // The library would take a zero byte for the end of the text.
  if (text.find('\0') != std::string::npos || !nlohmann::json::accept(text))
    return MakeError(v1::INVALID_RECORD, "it is not valid JSON");
  std::string compact;
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '"') {
      // Outside of strings, only white space and a byte order mark are not printable ASCII.
      if (text[at] > ' ' && text[at] <= '~') compact += text[at];
      continue;
    }
    const size_t begin = at++;
    while (text[at] != '"') at += text[at] == '\\' ? 2 : 1;
    const std::string_view token(&text[begin], at + 1 - begin);
    if (token.find('\\') == std::string_view::npos) {
      compact += token;
    } else {
      compact += nlohmann::json::parse(token).dump();
    }
  }
  return compact;
}

}  // namespace conclave::tools::schemas
