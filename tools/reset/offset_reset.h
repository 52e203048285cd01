#ifndef CONCLAVE_TOOLS_RESET_OFFSET_RESET_H_
#define CONCLAVE_TOOLS_RESET_OFFSET_RESET_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"

namespace conclave::tools {

// Describes the reset of a group's offset in one partition.
struct OffsetReset {
  // Errors use this name, such as "orders-0".
  std::string partition;
  int64_t log_start = 0;
  int64_t high_watermark = 0;
  // The user has named this offset, or the leader has found it. It is -1 if no record has the
  // requested timestamp or a later one.
  int64_t target = -1;
  std::optional<int64_t> committed = std::nullopt;
  // Keeps a committed offset that is lower than the target.
  bool no_skip = false;
  // An undo may restore an offset that retention has passed.
  bool is_undo = false;
};

// Returns the offset to commit, or OFFSET_OUT_OF_RANGE if the target is outside the log.
absl::StatusOr<int64_t> OffsetAfter(const OffsetReset& reset);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_RESET_OFFSET_RESET_H_
