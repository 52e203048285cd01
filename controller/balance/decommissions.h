#ifndef CONCLAVE_CONTROLLER_BALANCE_DECOMMISSIONS_H_
#define CONCLAVE_CONTROLLER_BALANCE_DECOMMISSIONS_H_

#include <vector>

#include "absl/status/statusor.h"
#include "common/data/config/balance_config.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/balance.pb.h"
#include "controller/balance/broker_watch.h"
#include "controller/balance/load_tracker.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// The requests that change the BalanceState; see balance.proto.

absl::StatusOr<Change<v1::AlterBalanceResponse>> AlterBalance(
    const MetadataImage& image, const v1::AlterBalanceRequest& request, Now now);

// Returns the broker and the directory that a request names. The sizes are not set.
absl::StatusOr<Decommission> ReadDecommission(const MetadataImage& image,
                                              const v1::DecommissionBrokerRequest& request);

// Returns `goal` with its sizes. Fails with POLICY_VIOLATION for the last usable directory of a
// broker, or if the rest of the cluster cannot hold the replicas. Takes as long as PlanBalance().
absl::StatusOr<Decommission> CheckDecommission(Decommission goal, MetadataContents metadata,
                                               const LoadTracker& loads, const Absences& absences,
                                               const BalanceConfig& config);

// Stores a goal that CheckDecommission() has returned. Changes nothing if it is stored already.
absl::StatusOr<Change<v1::DecommissionBrokerResponse>> BeginDecommission(const MetadataImage& image,
                                                                         const Decommission& goal,
                                                                         Now now);

// Removes the goal, and cancels the moves that it has started.
Change<v1::DecommissionBrokerResponse> CancelDecommission(const MetadataImage& image,
                                                          const Decommission& goal, Now now);

// Removes each decommissioned broker that is empty, and the goal of each directory that is gone.
// Returns the removed brokers.
std::vector<BrokerId> FinishDecommissions(const MetadataImage& image, BatchBuilder& builder);

// Returns the goal with the replicas and bytes that still have to be copied away.
Decommission RestOf(Decommission goal, const MetadataContents& metadata, const LoadTracker& loads);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_DECOMMISSIONS_H_
