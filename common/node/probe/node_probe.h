#ifndef CONCLAVE_COMMON_NODE_PROBE_NODE_PROBE_H_
#define CONCLAVE_COMMON_NODE_PROBE_NODE_PROBE_H_

#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/time.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/transport.h"
#include "conclave/internal/controller.pb.h"

namespace conclave {

// The answers to ProbeNodes, by the NodeLabel() of each node.
using ProbeAnswers = std::map<std::string, absl::StatusOr<v1::ProbeNodesResponse>>;

// A node refuses to call more nodes than this for one request.
inline constexpr size_t kMaxProbedNodes = 32;

// Sends `request` to all `nodes` at the same time. Call this on `executor`.
Future<ProbeAnswers> SendProbes(const v1::ProbeNodesRequest& nodes,
                                const v1::ProbeNodesRequest& request, Duration timeout,
                                Transport& transport, Executor& executor);

// Serves ProbeNodes. It answers within one second. The references must outlive the table's server.
void AddProbeMethod(MethodTable& table, Transport& transport, Executor& executor);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NODE_PROBE_NODE_PROBE_H_
