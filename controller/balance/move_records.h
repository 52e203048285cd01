#ifndef CONCLAVE_CONTROLLER_BALANCE_MOVE_RECORDS_H_
#define CONCLAVE_CONTROLLER_BALANCE_MOVE_RECORDS_H_

#include <vector>

#include "controller/balance/planner.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// The metadata may change while the balancer plans. These functions skip each move whose partition
// has changed meanwhile, or whose new replicas cannot be copied any more.

// Adds the records that start the moves, and returns the moves that have started.
std::vector<PlannedMove> StartMoves(const MetadataImage& image, const ReplicaReports& reports,
                                    std::vector<PlannedMove> moves, BatchBuilder& builder);

// Adds the records that cancel the moves.
void CancelMoves(const MetadataImage& image, const std::vector<PlannedMove>& moves,
                 BatchBuilder& builder);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_MOVE_RECORDS_H_
