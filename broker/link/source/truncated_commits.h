#ifndef CONCLAVE_BROKER_LINK_SOURCE_TRUNCATED_COMMITS_H_
#define CONCLAVE_BROKER_LINK_SOURCE_TRUNCATED_COMMITS_H_

#include "broker/link/source/source_client.h"
#include "broker/link/source/source_groups.h"
#include "common/base/executor/future.h"

namespace conclave::link {

// Lowers each offset in `groups` that lies beyond a truncation of the source's log, as a consumer
// would at its start (KIP-320). A consumer cannot do that here, because a mirror has other leader
// epochs. The ranges of a redrive in the metadata get the same limit. A group gets an error if a
// leader does not answer. The references must outlive the future.
//
// Sarama commits new offsets with an old leader epoch, which looks the same as a truncation. A
// lowered offset is therefore only a lower limit.
Future<bool> LowerTruncatedCommits(SourceClient& source, SourceGroups& groups);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SOURCE_TRUNCATED_COMMITS_H_
