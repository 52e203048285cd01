#include "controller/server/log_room.h"

#include "common/base/error/error.h"
#include "raft/core/config.h"

namespace conclave::controller {

absl::Status CheckRoomInLog(size_t uncommitted_bytes, const Batches& batches) {
  const raft::Config limits{};
  size_t bytes = 0;
  bool is_too_large = false;
  for (const v1::MetadataBatch& batch : batches) {
    const size_t size = batch.ByteSizeLong();
    bytes += size;
    is_too_large |= size > limits.max_proposal_bytes;
  }
  if (bytes == 0) return absl::OkStatus();
  if (is_too_large || bytes > limits.max_uncommitted_bytes / 2) {
    return MakeError(v1::INVALID_REQUEST, "the change has ", bytes,
                     " bytes of metadata, which is too much; split it into several requests");
  }
  if (uncommitted_bytes + bytes <= limits.max_uncommitted_bytes / 2) return absl::OkStatus();
  return MakeError(v1::OVERLOADED,
                   "too many bytes of metadata wait for their commit; retry in a moment");
}

}  // namespace conclave::controller
