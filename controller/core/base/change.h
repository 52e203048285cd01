#ifndef CONCLAVE_CONTROLLER_CORE_BASE_CHANGE_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_CHANGE_H_

#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/internal/controller.pb.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave::controller {

// The time of a call on both clocks. The monotonic time is for sessions; the wall-clock time is
// written into records, for operators.
struct Now {
  MonotonicTime time;
  WallTime wall;
};

// Batches of records that must be appended in this order. The metadata is consistent after each
// batch, because a change of leadership may prevent the commit of the later ones.
using Batches = std::vector<v1::MetadataBatch>;

// The decision of a request handler. The driver sends `response` once all `batches` are committed.
// If there are none, it waits until everything appended before is committed and a majority has
// confirmed the leadership. Only replies to heartbeats are sent at once.
template <class Response>
struct Change {
  Batches batches;
  Response response;
};

struct NoResponse {};

// Completes a response with values that are known only after the append. Call it once all batches
// of the change are appended; `last` is the index of the last one. Most responses need no
// completion.
template <class Response>
void CompleteResponse(LogIndex last, Response& response) {
  static_cast<void>(last);
  static_cast<void>(response);
}

// Sets the broker epoch, which is the index of the broker's registration. A repeated request
// already has the epoch of the existing registration.
inline void CompleteResponse(LogIndex last, v1::RegisterBrokerResponse& response) {
  if (response.broker_epoch() == 0) {
    response.set_broker_epoch(static_cast<int64_t>(last.value()));
  }
}

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_CHANGE_H_
