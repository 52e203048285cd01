#include "tools/cli/base/time_parser.h"

#include <re2/re2.h>

#include <algorithm>
#include <ctime>
#include <optional>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/data/config/units.h"

namespace conclave::tools {
namespace {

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

// Takes the date and the time of day of `utc` as a time in the local time zone, and returns it in
// milliseconds since 1970. This uses the C library, because Abseil does not understand every form
// of the variable TZ, such as "CET-1CEST".
int64_t AsLocalTime(absl::Time utc) {
  std::tm fields = absl::ToTM(utc, absl::UTCTimeZone());
  // The C library finds out whether daylight saving time applies.
  fields.tm_isdst = -1;
  return absl::ToUnixMillis(utc + absl::Seconds(mktime(&fields) - absl::ToUnixSeconds(utc)));
}

// Parses an ISO 8601 date, with or without a time of day. A time without an offset is local.
std::optional<int64_t> ParseIsoTime(std::string_view text) {
  static const RE2 parts(
      R"((\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:[0-5]\d(?:\.\d+)?)?(Z|[+-]\d\d:?\d\d)?)?)");
  std::string date, minutes, seconds, offset;
  if (!RE2::FullMatch(std::string(text), parts, &date, &minutes, &seconds, &offset)) {
    return std::nullopt;
  }
  const std::string complete =
      absl::StrCat(date, "T", minutes.empty() ? "00:00" : minutes,
                   seconds.empty() ? ":00" : seconds, offset.empty() ? "Z" : offset);
  absl::Time time;
  if (!absl::ParseTime(absl::RFC3339_full, complete, &time, nullptr)) return std::nullopt;
  return offset.empty() ? AsLocalTime(time) : absl::ToUnixMillis(time);
}

}  // namespace

absl::StatusOr<int64_t> TimeParser::Parse(std::string_view text) const {
  if (const auto age = ParseDuration(text)) return std::max<int64_t>(0, now_.unix_millis() - *age);
  const int64_t latest = now_.unix_millis() + kMostMillisAhead;
  if (const auto number = ParseNumber(text)) {
    if (*number == 0 || (*number >= kLeastPlausibleMillis && *number <= latest)) return *number;
    return MakeError(
        v1::INVALID_REQUEST, *number,
        " is not a plausible time: a number means milliseconds since 1970, so this is ",
        IsoTimeText(*number),
        ". Append 000 to seconds, or use an age such as 1h, or a time such as "
        "2026-12-20T10:00:00Z");
  }
  if (const auto time = ParseIsoTime(text)) {
    if (*time <= latest) return std::max<int64_t>(0, *time);
    return MakeError(v1::INVALID_REQUEST, IsoTimeText(*time),
                     " is in the future; check the date and the time zone");
  }
  return MakeError(v1::INVALID_REQUEST, "\"", ToValidUtf8(text),
                   "\" is not a time; use an age such as 90m, 1h or 7d, 2026-12-20, "
                   "2026-12-20T10:00:00Z, or milliseconds since 1970");
}

std::string IsoTimeText(int64_t unix_millis) {
  return absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", absl::FromUnixMillis(unix_millis),
                          absl::UTCTimeZone());
}

}  // namespace conclave::tools
