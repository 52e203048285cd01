#include "broker/kafka/group/group_errors.h"

#include "broker/kafka/exchange/errors.h"
#include "common/base/error/error.h"

namespace conclave::kafka {

ErrorCode GroupErrorOf(v1::ErrorCode code) {
  switch (code) {
    case v1::UNKNOWN_TOPIC_OR_PARTITION:
    case v1::UNKNOWN_TOPIC_ID:
    case v1::COORDINATOR_LOAD_IN_PROGRESS:
      return ToKafka(code);
    case v1::NOT_COORDINATOR:
    case v1::NOT_LEADER_OR_FOLLOWER:
    case v1::LEADER_CHANGED_AFTER_APPEND:
    case v1::STORAGE_ERROR:
    case v1::NOT_READY:
      return ErrorCode::kNotCoordinator;
    // The coordinator cannot read its log.
    case v1::CORRUPT_MESSAGE:
    case v1::UNSUPPORTED_VERSION:
      return ErrorCode::kCoordinatorNotAvailable;
    case v1::MESSAGE_TOO_LARGE:
      return ErrorCode::kUnknownServerError;
    default:
      return IsRetriable(code) ? ErrorCode::kCoordinatorNotAvailable : ToKafka(code);
  }
}

ErrorCode GroupErrorOf(const absl::Status& status) { return GroupErrorOf(ErrorCodeOf(status)); }

}  // namespace conclave::kafka
