#include "common/base/bytes/printable.h"

#include <cstddef>
#include <cstdint>

#include "common/base/bytes/utf8.h"

namespace conclave {
namespace {

enum class Style { kName, kLines, kJson };

struct Character {
  uint32_t code = 0;
  // The length of the UTF-8 sequence; 0 if it is not valid.
  size_t bytes = 0;
};

Character FirstCharacter(std::string_view text) {
  const auto first = static_cast<uint8_t>(text.front());
  if (first < 0x80) return {first, 1};
  const size_t bytes = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2;
  if (!IsValidUtf8(text.substr(0, bytes))) return {first, 0};
  uint32_t code = first & (0x7Fu >> bytes);
  for (size_t i = 1; i < bytes; ++i) code = code << 6 | (static_cast<uint8_t>(text[i]) & 0x3Fu);
  return {code, bytes};
}

bool IsControl(uint32_t code) {
  return code < 0x20 || (code >= 0x7F && code <= 0x9F) || (code >= 0x2028 && code <= 0x202E) ||
         (code >= 0x2066 && code <= 0x2069);
}

void AppendEscape(uint32_t code, bool as_byte, std::string& out) {
  out += as_byte ? "\\x" : "\\u";
  for (int shift = as_byte ? 4 : 12; shift >= 0; shift -= 4) {
    out += "0123456789abcdef"[code >> shift & 0xF];
  }
}

std::string Escape(std::string_view text, Style style) {
  std::string out;
  out.reserve(text.size());
  // The characters before `copied` are in `out`.
  size_t copied = 0;
  for (size_t at = 0; at < text.size();) {
    const Character next = FirstCharacter(text.substr(at));
    const bool is_layout = style != Style::kName && (next.code == '\n' || next.code == '\t');
    if (next.bytes > 0 && (is_layout || !IsControl(next.code))) {
      at += next.bytes;
      continue;
    }
    out += text.substr(copied, at - copied);
    AppendEscape(next.code, style != Style::kJson && next.bytes <= 1, out);
    copied = at += next.bytes == 0 ? 1 : next.bytes;
  }
  out += text.substr(copied);
  return out;
}

}  // namespace

std::string Printable(std::string_view text) { return Escape(text, Style::kName); }

std::string PrintableLines(std::string_view text) { return Escape(text, Style::kLines); }

std::string PrintableJson(std::string_view json) { return Escape(json, Style::kJson); }

}  // namespace conclave
