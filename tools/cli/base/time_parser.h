#ifndef CONCLAVE_TOOLS_CLI_BASE_TIME_PARSER_H_
#define CONCLAVE_TOOLS_CLI_BASE_TIME_PARSER_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "common/base/types/time.h"

namespace conclave::tools {

// Parses a point in time from the command line. The accepted forms are:
//
//   1h                          an age before now, with one of the units ms, s, m, h, d and w
//   2026-12-20T10:00:00Z        ISO 8601 with Z or an offset such as +02:00
//   2026-12-20T10:00:00         the same in local time; seconds and their fraction are optional
//   2026-12-20                  the start of the day in local time
//   1797760800000               milliseconds since 1970: 0, or a time since September 2001
//
// A space may replace the T.
class TimeParser {
 public:
  // Relative times such as "1h" count back from `now`.
  explicit TimeParser(WallTime now) : now_(now) {}

  // Returns milliseconds since 1970, and 0 for earlier times. Returns INVALID_REQUEST if the text
  // has another form; the message names the accepted forms. Also refuses times that are more than
  // an hour ahead, and numbers that are probably not milliseconds.
  absl::StatusOr<int64_t> Parse(std::string_view text) const;

 private:
  const WallTime now_;
};

// Returns the time in UTC in the ISO 8601 form, such as "2026-12-20T10:00:00.123Z".
std::string IsoTimeText(int64_t unix_millis);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_TIME_PARSER_H_
