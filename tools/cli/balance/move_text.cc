#include "tools/cli/balance/move_text.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "common/base/bytes/printable.h"

namespace conclave::tools {

std::string ReasonName(v1::MoveReason reason) {
  const std::string& name = v1::MoveReason_Name(reason);
  return name.empty() ? "unknown" : absl::AsciiStrToLower(absl::StripPrefix(name, "MOVE_REASON_"));
}

std::string CountText(int64_t count, const std::string& noun) {
  return absl::StrCat(count, " ", noun, count == 1 ? "" : "s");
}

std::string RemainingTimeText(int64_t seconds) {
  if (seconds < 120) return absl::StrCat(std::max<int64_t>(seconds, 1), " s");
  const int64_t minutes = seconds / 60;
  if (minutes < 120) return absl::StrCat(minutes, " min");
  const int64_t hours = minutes / 60;
  return hours < 48 ? absl::StrCat(hours, " h ", minutes % 60, " min")
                    : CountText(hours / 24, "day");
}

std::string ChangeText(const v1::MoveDescription& move) {
  if (!move.directory().empty()) {
    return absl::StrCat("broker ", move.directory_broker_id(), " -> ", move.directory());
  }
  return absl::StrCat(absl::StrJoin(move.from(), ","), " -> ", absl::StrJoin(move.to(), ","));
}

std::string DecommissionSubject(int32_t broker, const std::string& directory) {
  const std::string whole = absl::StrCat("broker ", broker);
  return directory.empty() ? whole
                           : absl::StrCat("directory ", Printable(directory), " of ", whole);
}

int PercentDone(const v1::DecommissionProgress& progress) {
  if (progress.remaining_replicas() == 0) return 100;
  // The bytes show the progress better than the replicas, unless all replicas are empty.
  const double left =
      progress.bytes() > 0
          ? static_cast<double>(progress.remaining_bytes()) / static_cast<double>(progress.bytes())
          : static_cast<double>(progress.remaining_replicas()) / std::max(progress.replicas(), 1);
  return static_cast<int>(std::clamp(100 - 100 * left, 0.0, 99.0));
}

std::string BlockedText(const v1::BlockedMoves& blocked) {
  std::string what = absl::StrCat("Blocked (", ReasonName(blocked.reason()), ")");
  if (blocked.partitions() > 0) {
    absl::StrAppend(&what, ": ", CountText(blocked.partitions(), "partition"), " on broker ",
                    blocked.broker_id(),
                    blocked.partitions() > blocked.examples_size() ? ", such as " : ": ",
                    absl::StrJoin(blocked.examples(), ", "));
  }
  return absl::StrCat(Printable(what), "\n  cause:      ", Printable(blocked.cause()),
                      "\n  next step:  ", Printable(blocked.next_step()), "\n");
}

}  // namespace conclave::tools
