#include "common/rpc/failover_caller.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace conclave {

bool IsRetriableElsewhere(const absl::Status& status) {
  const v1::ErrorCode code = ErrorCodeOf(status);
  // This endpoint now belongs to another cluster, but the other endpoints may still belong to the
  // right one.
  if (code == v1::INCONSISTENT_CLUSTER_ID) return true;
  return IsRetriable(code) && code != v1::UNKNOWN_TOPIC_OR_PARTITION;
}

bool FailoverCaller::IsNoResponse(const absl::Status& status) {
  const v1::ErrorCode code = ErrorCodeOf(status);
  return code == v1::NETWORK_EXCEPTION || code == v1::REQUEST_TIMED_OUT;
}

absl::Status FailoverCaller::FinalError(const absl::Status& status, const absl::Status& answer,
                                        int attempts, const std::vector<std::string>& endpoints) {
  if (!IsNoResponse(status)) return status;
  // A broker that forwards the request may have added the same answer already.
  const bool is_new = !answer.ok() && status.message().find(answer.message()) == std::string::npos;
  return MakeError(
      ErrorCodeOf(status),
      absl::StrCat("no answer after ", attempts, attempts == 1 ? " try" : " tries", " (",
                   absl::StrJoin(endpoints, ", "), "); last error: ", std::string(status.message()),
                   is_new ? absl::StrCat("; earlier answer: ", Describe(answer)) : ""));
}

absl::Status FailoverCaller::InDoubt(const absl::Status& status, int attempts) {
  return MakeError(
      v1::REQUEST_TIMED_OUT,
      absl::StrCat("no answer shows the outcome after ", attempts,
                   " attempts. If the request is a change, it may have been done, or may still be "
                   "executed; check the result before you retry. Last error: ",
                   Describe(status)));
}

}  // namespace conclave
