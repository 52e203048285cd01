#ifndef CONCLAVE_CONTROLLER_SERVER_LOG_ROOM_H_
#define CONCLAVE_CONTROLLER_SERVER_LOG_ROOM_H_

#include <cstddef>

#include "absl/status/status.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Checks that Raft will take the batches of a request, because a refusal would end the leadership.
// Half of the room for uncommitted entries stays free for the controller's own changes. Returns
// INVALID_REQUEST if the batches can never fit, and OVERLOADED if they do not fit now.
absl::Status CheckRoomInLog(size_t uncommitted_bytes, const Batches& batches);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_LOG_ROOM_H_
