#ifndef CONCLAVE_CONTROLLER_CORE_BROKERS_REGISTRATION_H_
#define CONCLAVE_CONTROLLER_CORE_BROKERS_REGISTRATION_H_

#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/controller.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"
#include "controller/core/brokers/sessions.h"

namespace conclave::controller {

// Registers a broker process that has started, and returns its broker epoch.
//
// A new process replaces the broker's old incarnation in two cases: the session of the old one has
// expired, or its stream is closed and both share at least one directory. The old incarnation is
// then fenced in the same change. Replicas in directories that the broker no longer has are removed
// from their ISRs, even if they are the last members.
//
// Errors: UNSUPPORTED_VERSION (final) if the broker does not support the cluster's feature level.
// POLICY_VIOLATION (final) if it has a directory of a broker that a decommission has removed.
// BROKER_SESSION_ALIVE (retriable) while the old stream is open, or while a process with
// other directories or another address may still connect again. DUPLICATE_BROKER_REGISTRATION
// (final) if a process with other directories is connected, or if one of the directories belongs to
// another broker. A repeated request of the registered incarnation returns its existing epoch.
//
// The last stop was clean if `clean_stop_epoch` equals the broker's previous epoch. After an
// unclean stop, replicas under FLUSH_POLICY_REPLICATED may lack acknowledged records, so they are
// removed from ISR and ELR. Under FLUSH_POLICY_FSYNC, the same happens after a power loss.
absl::StatusOr<Change<v1::RegisterBrokerResponse>> RegisterBroker(
    const MetadataImage& image, const Sessions& sessions, const ReplicaReports& reports,
    const v1::RegisterBrokerRequest& request, Now now);

// Removes a broker that will not return, so that its id can be used again. Fails while the broker
// is alive or still has replicas.
absl::StatusOr<Change<NoResponse>> UnregisterBroker(const MetadataImage& image,
                                                    const Sessions& sessions, BrokerId broker,
                                                    Now now);

// Restores a required feature level that a quorum recovery has lost, so that older nodes cannot
// read newer data. If the broker has stored a higher level than the metadata requires, prepends a
// batch that requires this level. Returns UNSUPPORTED_VERSION if the level exceeds `highest_level`,
// the controller's maximum.
absl::Status RequireStoredLevel(const MetadataImage& image,
                                const v1::RegisterBrokerRequest& request,
                                FeatureLevel highest_level, Now now, Batches& batches);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BROKERS_REGISTRATION_H_
