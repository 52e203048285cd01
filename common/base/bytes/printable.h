#ifndef CONCLAVE_COMMON_BASE_BYTES_PRINTABLE_H_
#define CONCLAVE_COMMON_BASE_BYTES_PRINTABLE_H_

#include <string>
#include <string_view>

namespace conclave {

// These functions make text that a client has chosen safe for terminals and log files. They escape
// the control characters of ASCII and Unicode, and the characters that break lines or change the
// direction of text. Text that was escaped before stays unchanged.

// Escapes control characters and other unsafe characters as \x1b or \u202e. Also escapes bytes that
// are not valid UTF-8.
std::string Printable(std::string_view text);

// Escapes unsafe characters like Printable(), but keeps newlines and tabs.
std::string PrintableLines(std::string_view text);

// Escapes control characters and other unsafe characters in a valid JSON text as \u009b. The JSON
// value stays the same.
std::string PrintableJson(std::string_view json);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BYTES_PRINTABLE_H_
