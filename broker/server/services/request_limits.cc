#include "broker/server/services/request_limits.h"

#include "common/base/error/error.h"

namespace conclave::broker {

absl::Status CheckFetchRequest(const v1::FetchRequest& request) {
  if (request.partitions_size() == 0) {
    return MakeError(v1::INVALID_REQUEST, "a fetch request must name at least one partition");
  }
  if (request.partitions_size() > kMostPartitionsPerRequest) {
    return MakeError(v1::INVALID_REQUEST, "a fetch request can name at most ",
                     kMostPartitionsPerRequest, " partitions");
  }
  return absl::OkStatus();
}

}  // namespace conclave::broker
