#ifndef CONCLAVE_COMMON_NETWORK_TRANSPORT_NOT_SENT_H_
#define CONCLAVE_COMMON_NETWORK_TRANSPORT_NOT_SENT_H_

#include "absl/status/status.h"

// Marks an error of a Transport to show that the request certainly did not leave this process, for
// example because there was no connection to carry it. The caller can send such a request again
// without the risk that the server executes it twice.
//
// The mark belongs to the one attempt that failed. It is not sent over the network, and it is lost
// when code replaces the error with another one. If a server forwards a request and its own attempt
// fails, the server's response therefore does not carry the mark.
namespace conclave {

// Returns `status` with the mark. `status` must be an error.
absl::Status MarkNotSent(absl::Status status);

// Returns true if a transport of this process has marked `status`. Otherwise the outcome of the
// request is unknown, unless the error code is more precise (see HasNoEffect in
// `common/base/error`).
bool WasNotSent(const absl::Status& status);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TRANSPORT_NOT_SENT_H_
