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

// These functions handle requests that pause or throttle the balancer, or decommission a broker;
// see balance.proto.

absl::StatusOr<Change<v1::AlterBalanceResponse>> AlterBalance(
    const MetadataImage& image, const v1::AlterBalanceRequest& request, Now now);

// Returns the broker and the directory that a request names. The result's `replicas` and `bytes`
// are not set.
absl::StatusOr<Decommission> ReadDecommission(const MetadataImage& image,
                                              const v1::DecommissionBrokerRequest& request);

// Checks that a decommission is possible. Returns `goal` with the number and the total size of the
// replicas to move. Fails with POLICY_VIOLATION for the last usable directory of a broker, or if
// the rest of the cluster cannot hold the replicas. Takes as long as PlanBalance().
absl::StatusOr<Decommission> CheckDecommission(Decommission goal, MetadataContents metadata,
                                               const LoadTracker& loads, const Absences& absences,
                                               const BalanceConfig& config);

// Stores a decommission that CheckDecommission() has returned. Changes nothing if it is stored
// already.
absl::StatusOr<Change<v1::DecommissionBrokerResponse>> BeginDecommission(const MetadataImage& image,
                                                                         const Decommission& goal,
                                                                         Now now);

// Removes the stored decommission, and cancels the moves that it has started.
Change<v1::DecommissionBrokerResponse> CancelDecommission(const MetadataImage& image,
                                                          const Decommission& goal, Now now);

// Removes each decommissioned broker that is empty, and ends the decommission of each directory
// that is gone. Returns the removed brokers.
std::vector<BrokerId> FinishDecommissions(const MetadataImage& image, BatchBuilder& builder);

// Returns `goal` with `replicas` and `bytes` set to the amounts that still have to move.
Decommission RestOf(Decommission goal, const MetadataContents& metadata, const LoadTracker& loads);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_DECOMMISSIONS_H_
