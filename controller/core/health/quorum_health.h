#ifndef CONCLAVE_CONTROLLER_CORE_HEALTH_QUORUM_HEALTH_H_
#define CONCLAVE_CONTROLLER_CORE_HEALTH_QUORUM_HEALTH_H_

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/internal/controller.pb.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"

namespace conclave::controller {

// Returns how long a voter may be silent before it counts as down. A working voter answers every
// heartbeat of the active controller.
inline Duration VoterSilence(Duration heartbeat_interval) {
  return std::max(Duration::Seconds(1), heartbeat_interval * 5);
}
// A voter that lacks more committed entries than this counts as behind.
inline constexpr uint64_t kVoterLag = 1000;

// The answer to DescribeController at each address that was asked, or the error of the call.
using ControllerAnswers = std::map<std::string, absl::StatusOr<v1::DescribeControllerResponse>>;

// Finds voters that are down, are behind or have a problem with their disk, and controllers of
// other quorums. `quorum` is the answer of the active controller. `silence` comes from
// VoterSilence().
std::vector<v1::HealthFinding> FindQuorumProblems(const v1::DescribeQuorumResponse& quorum,
                                                  Duration silence,
                                                  const ControllerAnswers& answers = {});

// Finds what would not work if the controller `node` was stopped. Returns nothing if a majority of
// the voters works without it, and INVALID_REQUEST if the quorum has no such controller. A
// voter that is down, is behind or has a problem with its disk does not count.
absl::StatusOr<std::vector<v1::HealthFinding>> FindObstaclesToStop(
    const v1::DescribeQuorumResponse& quorum, NodeId node, Duration silence,
    const ControllerAnswers& answers = {});

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_HEALTH_QUORUM_HEALTH_H_
