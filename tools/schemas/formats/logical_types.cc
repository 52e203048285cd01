#include "tools/schemas/formats/logical_types.h"

#include <algorithm>
#include <vector>

#include "absl/time/time.h"

namespace conclave::tools::schemas {

std::optional<std::string> TimeText(std::string_view logical_type, int64_t number) {
  const auto format = [](const std::string& pattern, absl::Duration since_1970) {
    return absl::FormatTime(pattern, absl::UnixEpoch() + since_1970, absl::UTCTimeZone());
  };
  if (logical_type == "date") return format("%E4Y-%m-%d", absl::Hours(24) * number);
  const struct {
    std::string_view suffix;
    absl::Duration length;
    const char* pattern;
  } units[] = {{"-millis", absl::Milliseconds(1), "%H:%M:%E3S"},
               {"-micros", absl::Microseconds(1), "%H:%M:%E6S"},
               {"-nanos", absl::Nanoseconds(1), "%H:%M:%E9S"}};
  for (const auto& unit : units) {
    if (!logical_type.ends_with(unit.suffix)) continue;
    const std::string_view kind = logical_type.substr(0, logical_type.size() - unit.suffix.size());
    const absl::Duration time = unit.length * number;
    const std::string with_date = std::string("%E4Y-%m-%d%ET") + unit.pattern;
    if (kind == "timestamp") return format(with_date + "Z", time);
    if (kind == "local-timestamp") return format(with_date, time);
    if (kind == "time" && number >= 0 && time < absl::Hours(24)) return format(unit.pattern, time);
  }
  return std::nullopt;
}

std::optional<std::string> DecimalText(std::string_view bytes, int64_t scale) {
  if (bytes.empty() || bytes.size() > 512 || scale < 0 || scale > 1000) return std::nullopt;
  const bool is_negative = static_cast<uint8_t>(bytes[0]) >= 0x80;
  // The decimal digits of the absolute value, the lowest first.
  std::vector<int> digits;
  const auto multiply_and_add = [&digits](int factor, int carry) {
    for (size_t i = 0; i < digits.size() || carry > 0; ++i) {
      if (i == digits.size()) digits.push_back(0);
      carry += digits[i] * factor;
      digits[i] = carry % 10;
      carry /= 10;
    }
  };
  for (const char byte : bytes)
    multiply_and_add(256, static_cast<uint8_t>(is_negative ? ~byte : byte));
  if (is_negative) multiply_and_add(1, 1);
  const auto decimals = static_cast<size_t>(scale);
  digits.resize(std::max(digits.size(), decimals + 1));
  std::string text = is_negative ? "-" : "";
  for (size_t left = digits.size(); left > 0; --left) {
    if (left == decimals) text += '.';
    text += static_cast<char>('0' + digits[left - 1]);
  }
  return text;
}

}  // namespace conclave::tools::schemas
