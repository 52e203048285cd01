#ifndef CONCLAVE_CONTROLLER_CORE_RECOVERED_METADATA_H_
#define CONCLAVE_CONTROLLER_CORE_RECOVERED_METADATA_H_

#include "absl/status/statusor.h"
#include "common/metadata/image.h"
#include "common/types/ids.h"
#include "common/types/time.h"

namespace conclave::controller {

// The note of every partition from a recovery of the quorum until its next election.
inline constexpr char kRecoveryNote[] =
    "no leader: the controller quorum was recovered, and the partition waits until the brokers of "
    "all its replicas are active. If one will not return, use 'conclave topic elect-leader "
    "--unclean', with possible loss of acknowledged records";

// Returns the metadata with which a recovered quorum starts at `position` (docs/decisions/0038).
//
// `source` may lack the last changes, so nothing relies on its leaders and ISRs. All brokers are
// fenced, and each partition elects the replica with the most records once all have reported.
// Epochs and producer ids skip the values that lost changes may have used. Returns INVALID_REQUEST
// if an epoch would overflow.
absl::StatusOr<MetadataContents> RecoverMetadata(const MetadataImage& source, QuorumId quorum,
                                                 MetadataPosition position, WallTime now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_RECOVERED_METADATA_H_
