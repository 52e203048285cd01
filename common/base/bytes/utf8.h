#ifndef CONCLAVE_COMMON_BASE_BYTES_UTF8_H_
#define CONCLAVE_COMMON_BASE_BYTES_UTF8_H_

#include <string>
#include <string_view>

namespace conclave {

bool IsValidUtf8(std::string_view bytes);

// Replaces each byte that is not part of a valid UTF-8 sequence (Unicode, table 3-7) with
// `replacement`, by default U+FFFD.
std::string ToValidUtf8(std::string_view bytes, std::string_view replacement = "\xEF\xBF\xBD");

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BYTES_UTF8_H_
