#ifndef CONCLAVE_BROKER_LINK_SYNC_SHARE_STARTS_H_
#define CONCLAVE_BROKER_LINK_SYNC_SHARE_STARTS_H_

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "broker/link/source/source_cluster.h"
#include "broker/link/source/source_groups.h"
#include "broker/link/sync/source_ends.h"
#include "common/base/executor/future.h"

// Kafka's protocol shows only the start offset and the lag of a share group. These functions
// conclude from the end of the log how many later records the group has finished.
namespace conclave::link {

// Sets `finished_after`, unless it is unknown. Raises the start offset if all records are finished,
// because the one that Kafka reports lacks the last acknowledgement. The caller must have read
// `stable_end` before `start`, so that the lag covers all records below it.
void RefineShareStart(int64_t stable_end, SourceGroup::Commit& start);

// Reads the share groups without members again, and calls RefineShareStart() for their offsets.
// `topics` must contain the topics of all offsets in `groups`.
Future<absl::Status> RefineShareGroups(SourceCluster& source, const LinkedTopics& topics,
                                       std::map<std::string, SourceGroup>& groups);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_SHARE_STARTS_H_
