#ifndef CONCLAVE_TOOLS_CONSOLE_API_QUEUE_METHODS_H_
#define CONCLAVE_TOOLS_CONSOLE_API_QUEUE_METHODS_H_

#include "absl/status/statusor.h"
#include "conclave/console/console.pb.h"

namespace conclave::tools::console {

class ClusterConnection;

// These functions do the same as 'conclave queue dead-letters' and 'conclave queue redrive'.
absl::StatusOr<v1::console::DeadLetterList> ListDeadLetters(
    ClusterConnection& cluster, const v1::console::GroupRequest& request);
absl::StatusOr<v1::console::RedriveResponse> RedriveDeadLetters(
    ClusterConnection& cluster, const v1::console::RedriveRequest& request);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_API_QUEUE_METHODS_H_
