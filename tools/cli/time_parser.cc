#include "tools/cli/time_parser.h"

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/config/units.h"
#include "common/error/error.h"
#include "common/text/utf8.h"

namespace conclave::tools {
namespace {

constexpr int64_t kMillisPerSecond = 1000;
// Smaller numbers are probably seconds, or dates such as 20261220.
constexpr int64_t kLeastPlausibleMillis = 1'000'000'000'000;
// By default, brokers accept timestamps that are this far ahead of their clock.
constexpr int64_t kMostMillisAhead = 3'600'000;

bool IsDigit(char c) { return absl::ascii_isdigit(static_cast<unsigned char>(c)); }

std::optional<int64_t> ParseNumber(std::string_view text) {
  int64_t number = 0;
  if (text.empty() || !std::all_of(text.begin(), text.end(), IsDigit)) return std::nullopt;
  if (!absl::SimpleAtoi(absl::string_view(text.data(), text.size()), &number)) return std::nullopt;
  return number;
}

// Reads an ISO 8601 text from left to right.
class IsoReader {
 public:
  explicit IsoReader(std::string_view text) : rest_(text) {}

  std::optional<int64_t> Read() {
    if (!ReadDate()) return std::nullopt;
    if (!rest_.empty() && !ReadTimeOfDay()) return std::nullopt;
    const auto seconds = rest_.empty() ? LocalSeconds() : SecondsWithOffset();
    if (!seconds) return std::nullopt;
    return *seconds * kMillisPerSecond + milliseconds_;
  }

 private:
  bool Skip(char c) {
    if (rest_.empty() || rest_.front() != c) return false;
    rest_.remove_prefix(1);
    return true;
  }

  // Reads a number with exactly this many digits.
  bool ReadNumber(size_t digits, int least, int most, int& number) {
    const auto parsed = ParseNumber(rest_.substr(0, digits));
    if (rest_.size() < digits || !parsed || *parsed < least || *parsed > most) return false;
    rest_.remove_prefix(digits);
    number = static_cast<int>(*parsed);
    return true;
  }

  bool ReadDate() {
    int year = 0;
    int month = 0;
    if (!ReadNumber(4, 0, 9999, year) || !Skip('-') || !ReadNumber(2, 1, 12, month) || !Skip('-') ||
        !ReadNumber(2, 1, 31, fields_.tm_mday)) {
      return false;
    }
    fields_.tm_year = year - 1900;
    fields_.tm_mon = month - 1;
    // timegm() turns February 30 into a day of March.
    std::tm normal = fields_;
    timegm(&normal);
    return normal.tm_mday == fields_.tm_mday;
  }

  bool ReadTimeOfDay() {
    if (!Skip('T') && !Skip(' ')) return false;
    if (!ReadNumber(2, 0, 23, fields_.tm_hour) || !Skip(':') ||
        !ReadNumber(2, 0, 59, fields_.tm_min)) {
      return false;
    }
    if (!Skip(':')) return true;
    if (!ReadNumber(2, 0, 59, fields_.tm_sec)) return false;
    return !Skip('.') || ReadFraction();
  }

  bool ReadFraction() {
    int64_t weight = 100;
    if (rest_.empty() || !IsDigit(rest_.front())) return false;
    for (; !rest_.empty() && IsDigit(rest_.front()); rest_.remove_prefix(1)) {
      milliseconds_ += weight * (rest_.front() - '0');
      weight /= 10;
    }
    return true;
  }

  std::optional<int64_t> LocalSeconds() {
    // The C library finds out whether daylight saving time applies.
    fields_.tm_isdst = -1;
    return mktime(&fields_);
  }

  // Reads "Z", "+02:00" or "+0200".
  std::optional<int64_t> SecondsWithOffset() {
    int hours = 0;
    int minutes = 0;
    int sign = 1;
    if (!Skip('Z')) {
      if (Skip('-')) {
        sign = -1;
      } else if (!Skip('+')) {
        return std::nullopt;
      }
      if (!ReadNumber(2, 0, 23, hours)) return std::nullopt;
      Skip(':');
      if (!ReadNumber(2, 0, 59, minutes)) return std::nullopt;
    }
    if (!rest_.empty()) return std::nullopt;
    return timegm(&fields_) - sign * (hours * 60 + minutes) * 60;
  }

  std::string_view rest_;
  std::tm fields_ = {};
  int64_t milliseconds_ = 0;
};

}  // namespace

absl::StatusOr<int64_t> TimeParser::Parse(std::string_view text) const {
  if (const auto age = ParseDuration(text)) return std::max<int64_t>(0, now_.unix_millis() - *age);
  const int64_t latest = now_.unix_millis() + kMostMillisAhead;
  if (const auto number = ParseNumber(text)) {
    if (*number == 0 || (*number >= kLeastPlausibleMillis && *number <= latest)) return *number;
    return MakeError(
        v1::INVALID_REQUEST,
        absl::StrCat(
            *number,
            " is not a plausible time: a number means milliseconds since 1970, so this is ",
            IsoTimeText(*number),
            ". Append 000 to seconds, or use an age such as 1h, or a time such as "
            "2026-12-20T10:00:00Z"));
  }
  if (const auto time = IsoReader(text).Read()) {
    if (*time <= latest) return std::max<int64_t>(0, *time);
    return MakeError(
        v1::INVALID_REQUEST,
        absl::StrCat(IsoTimeText(*time), " is in the future; check the date and the time zone"));
  }
  return MakeError(v1::INVALID_REQUEST,
                   absl::StrCat("\"", ToValidUtf8(text),
                                "\" is not a time; use an age such as 90m, 1h or 7d, 2026-12-20, "
                                "2026-12-20T10:00:00Z, or milliseconds since 1970"));
}

std::string IsoTimeText(int64_t unix_millis) {
  int64_t milliseconds = unix_millis % kMillisPerSecond;
  if (milliseconds < 0) milliseconds += kMillisPerSecond;
  const std::time_t seconds = (unix_millis - milliseconds) / kMillisPerSecond;
  std::tm fields = {};
  gmtime_r(&seconds, &fields);
  char text[64];
  const size_t size = std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%S", &fields);
  std::snprintf(text + size, sizeof text - size, ".%03dZ", static_cast<int>(milliseconds));
  return text;
}

}  // namespace conclave::tools
