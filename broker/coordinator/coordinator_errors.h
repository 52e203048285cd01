#ifndef CONCLAVE_BROKER_COORDINATOR_COORDINATOR_ERRORS_H_
#define CONCLAVE_BROKER_COORDINATOR_COORDINATOR_ERRORS_H_

#include <cstddef>

#include "absl/status/status.h"
#include "common/base/types/ids.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::coordinator {

// Names a kind of coordinator in messages.
struct Kind {
  // The internal topic that stores the state.
  const char* topic;
  // What the coordinator is responsible for, such as "group".
  const char* subject;
};

// The errors with which every coordinator answers calls.
absl::Status StillLoading(const Kind& kind, BrokerId self);
absl::Status Moved(const Kind& kind, BrokerId self, const v1::NodeHint& hint);
absl::Status MovedAfterAppend(const Kind& kind, const v1::NodeHint& hint);
absl::Status TimedOut(const Kind& kind);
absl::Status TooManyRequests(size_t limit);

// A coordinator refuses requests while its uncommitted records exceed this size. Limiting the
// requests is not enough, because a small request can rewrite all records of a group.
inline constexpr size_t kMaxUncommittedBytes = size_t{16} << 20;
absl::Status TooManyUncommittedBytes();

}  // namespace conclave::coordinator

#endif  // CONCLAVE_BROKER_COORDINATOR_COORDINATOR_ERRORS_H_
