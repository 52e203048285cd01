#include "common/data/config/units.h"

#include <charconv>
#include <span>

namespace conclave {
namespace {

struct Unit {
  std::string_view name;
  int64_t factor;
  // False if the unit is only accepted, and never printed.
  bool is_printed = true;
};

// The printed units are in ascending order.
constexpr Unit kDurations[] = {{"ms", 1},
                               {"s", 1000},
                               {"m", 60'000},
                               {"min", 60'000, false},
                               {"h", 3'600'000},
                               {"d", 86'400'000},
                               {"w", 604'800'000, false}};
constexpr Unit kSizes[] = {{"B", 1},
                           {"KiB", int64_t{1} << 10},
                           {"MiB", int64_t{1} << 20},
                           {"GiB", int64_t{1} << 30},
                           {"TiB", int64_t{1} << 40},
                           {"kB", 1000, false},
                           {"KB", 1000, false},
                           {"MB", 1'000'000, false},
                           {"GB", 1'000'000'000, false},
                           {"TB", 1'000'000'000'000, false}};

std::optional<int64_t> Parse(std::string_view text, std::span<const Unit> units) {
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || text.front() == '-') return std::nullopt;
  const std::string_view name = text.substr(static_cast<size_t>(end - text.data()));
  for (const Unit& unit : units) {
    if (unit.name == name && number <= INT64_MAX / unit.factor) return number * unit.factor;
  }
  return std::nullopt;
}

std::string WithUnit(int64_t value, std::span<const Unit> units) {
  Unit best = units.front();
  for (const Unit& unit : units) {
    if (unit.is_printed && value != 0 && value % unit.factor == 0) best = unit;
  }
  return std::to_string(value / best.factor) + std::string(best.name);
}

}  // namespace

std::optional<int64_t> ParseDuration(std::string_view text, int64_t unit_ms) {
  const auto ms = Parse(text, kDurations);
  if (!ms || *ms % unit_ms != 0) return std::nullopt;
  return *ms / unit_ms;
}

std::optional<int64_t> ParseSize(std::string_view text) {
  // Tables show "1 GiB", and users copy that.
  std::string joined(text);
  const size_t unit = joined.find_first_not_of("0123456789");
  if (unit > 0 && unit < joined.size() && joined[unit] == ' ' && joined[unit + 1] > '9')
    joined.erase(unit, 1);
  return Parse(joined, kSizes);
}

std::string DurationWithUnit(int64_t ms) { return WithUnit(ms, kDurations); }

std::string SizeWithUnit(int64_t bytes) { return WithUnit(bytes, kSizes); }

}  // namespace conclave
