#ifndef CONCLAVE_BROKER_PARTITION_RETENTION_H_
#define CONCLAVE_BROKER_PARTITION_RETENTION_H_

#include "broker/partition/leadership/leadership_lease.h"
#include "broker/partition/replica/replica.h"
#include "common/data/metadata/image.h"

namespace conclave::broker {

// Returns true if retention applies to the replica. Returns false for a deleted topic: it may be
// undeleted, and until then nobody can correct its retention settings. Also returns false for a
// linked topic, whose log start follows the source cluster.
bool IsSubjectToRetention(const Replica& replica, const MetadataImage& image);

// Begins to delete the committed records that the retention settings do not keep on this disk.
// Without tiered storage, only a leader with a valid lease and current metadata does so, and its
// followers delete what it has deleted. With tiered storage, each replica deletes uploaded records
// from its own disk. Returns false if the replica must not apply retention.
bool ApplyRetention(Replica& replica, const MetadataImage& image, const LeadershipLease& lease);

// Deletes the replica's oldest local segment if its records are in the bucket. Call this when the
// disk is short of space.
void FreeUploadedSegment(Replica& replica);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_RETENTION_H_
