#ifndef CONCLAVE_CONTROLLER_SERVER_CONNECTION_SURVEY_H_
#define CONCLAVE_CONTROLLER_SERVER_CONNECTION_SURVEY_H_

#include <vector>

#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/data/metadata/image.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"

namespace conclave::controller {

// Tests the connections among the voters and the brokers. Returns a warning for each node that
// fails twice to reach another one. Ignores the nodes that nobody reaches, because other health
// checks report those nodes. With more than kMaxProbedNodes nodes, only the voters are called.
//
// Call this on `executor`. It takes less than five seconds. `transport` and `executor` must stay
// valid until then.
Future<std::vector<v1::HealthFinding>> FindConnectionProblems(
    const MetadataImage& image, const v1::DescribeQuorumResponse& quorum, Transport& transport,
    Executor& executor);

// Tests the connections that a failover needs after the stop in `request`: those among the other
// brokers, or those of all nodes to the other voters. Returns an obstacle for each node that cannot
// reach one of them. Otherwise like FindConnectionProblems().
Future<std::vector<v1::HealthFinding>> FindConnectionObstacles(
    const MetadataImage& image, const v1::DescribeQuorumResponse& quorum,
    const v1::CheckStopRequest& request, Transport& transport, Executor& executor);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_CONNECTION_SURVEY_H_
