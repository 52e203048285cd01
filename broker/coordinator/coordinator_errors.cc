#include "broker/coordinator/coordinator_errors.h"

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"

namespace conclave::coordinator {

absl::Status StillLoading(const Kind& kind, BrokerId self) {
  return MakeError(v1::COORDINATOR_LOAD_IN_PROGRESS, "broker ", self.value(),
                   " is still loading the ", kind.subject, "; retry in a moment");
}

absl::Status Moved(const Kind& kind, BrokerId self, const v1::NodeHint& hint) {
  return MakeError(v1::NOT_COORDINATOR,
                   absl::StrCat("broker ", self.value(), " does not coordinate this ", kind.subject,
                                " any more; find the new coordinator"),
                   hint);
}

absl::Status MovedAfterAppend(const Kind& kind, const v1::NodeHint& hint) {
  return MakeError(v1::LEADER_CHANGED_AFTER_APPEND,
                   absl::StrCat("the ", kind.subject,
                                "'s coordinator changed before the request was committed, so the "
                                "change may be kept or lost; find the new coordinator and retry"),
                   hint);
}

absl::Status TimedOut(const Kind& kind) {
  return MakeError(v1::REQUEST_TIMED_OUT, "the replicas of ", kind.topic,
                   " did not answer in time; the change may still happen. Retry");
}

absl::Status TooManyUncommittedBytes() {
  return MakeError(v1::OVERLOADED, "more than ", kMaxUncommittedBytes,
                   " bytes of this coordinator's records wait for their replication; retry later");
}

absl::Status TooManyRequests(size_t limit) {
  return MakeError(v1::OVERLOADED, limit,
                   " requests are waiting at this coordinator, which is the "
                   "maximum; retry later");
}

}  // namespace conclave::coordinator
