#ifndef CONCLAVE_CONTROLLER_SERVER_LOG_ROOM_H_
#define CONCLAVE_CONTROLLER_SERVER_LOG_ROOM_H_

#include <cstddef>

#include "absl/status/status.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Checks that Raft has room for the batches of a request. A failed append would make the active
// controller step down. Half of the room for uncommitted entries stays free for the controller's
// own changes. Returns INVALID_REQUEST if the batches can never fit, and OVERLOADED if they do not
// fit now.
absl::Status CheckRoomInLog(size_t uncommitted_bytes, const Batches& batches);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_LOG_ROOM_H_
