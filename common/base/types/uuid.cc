#include "common/base/types/uuid.h"

#include <algorithm>

#include "absl/strings/escaping.h"

namespace conclave::internal {

std::string UuidToText(const std::array<uint8_t, 16>& bytes) {
  return absl::WebSafeBase64Escape({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

std::optional<std::array<uint8_t, 16>> UuidFromText(std::string_view text) {
  std::array<uint8_t, 16> bytes{};
  std::string decoded;
  if (!absl::WebSafeBase64Unescape({text.data(), text.size()}, &decoded)) return std::nullopt;
  if (decoded.size() != bytes.size()) return std::nullopt;
  std::copy(decoded.begin(), decoded.end(), bytes.begin());
  // Abseil also accepts padding, spaces and unused bits that are not 0, but every id must have
  // exactly one text form.
  if (UuidToText(bytes) != text) return std::nullopt;
  return bytes;
}

}  // namespace conclave::internal
