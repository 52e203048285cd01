#ifndef CONCLAVE_CONTROLLER_BALANCE_BALANCE_STATUS_H_
#define CONCLAVE_CONTROLLER_BALANCE_BALANCE_STATUS_H_

#include <vector>

#include "conclave/v1/balance.pb.h"
#include "conclave/v1/health.pb.h"
#include "controller/balance/planner.h"

namespace conclave::controller {

// Describes the running moves and a plan to operators.
v1::GetBalanceResponse DescribeBalance(const BalancePlan& plan, const MetadataContents& metadata,
                                       const LoadTracker& loads, const Absences& absences,
                                       const BalanceConfig& config);

// Returns a warning for each repair and each decommission that cannot go on.
std::vector<v1::HealthFinding> FindBalanceProblems(const v1::GetBalanceResponse& status);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_BALANCE_STATUS_H_
