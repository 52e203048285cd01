#ifndef CONCLAVE_COMMON_DATA_CONFIG_UNITS_H_
#define CONCLAVE_COMMON_DATA_CONFIG_UNITS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace conclave {

// The units that the functions below accept, for error messages and help texts.
inline constexpr char kDurationUnits[] = "ms, s, m, h, d or w";
inline constexpr char kSizeUnits[] = "B, KiB, MiB, GiB, TiB, kB, MB, GB or TB";

// Parses a whole number with a unit, such as "7d". Returns the duration as a multiple of `unit_ms`
// milliseconds. Returns nullopt if the text has no unit, if the result is not a whole number, or if
// it does not fit into 64 bits.
std::optional<int64_t> ParseDuration(std::string_view text, int64_t unit_ms = 1);

// Parses a whole number with a unit, such as "1GiB", and returns bytes. KiB is 1024 bytes and kB is
// 1000 bytes. Returns nullopt for "1G", which could mean both, for a text without a unit, and on
// overflow.
std::optional<int64_t> ParseSize(std::string_view text);

// Return the value in the greatest unit in which it is a whole number, such as "7d" or "1GiB".
std::string DurationWithUnit(int64_t ms);
std::string SizeWithUnit(int64_t bytes);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_UNITS_H_
