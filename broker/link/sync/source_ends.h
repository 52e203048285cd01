#ifndef CONCLAVE_BROKER_LINK_SYNC_SOURCE_ENDS_H_
#define CONCLAVE_BROKER_LINK_SYNC_SOURCE_ENDS_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/link/source/source_client.h"
#include "broker/link/source/source_groups.h"
#include "broker/link/source/source_metadata.h"
#include "broker/link/source/source_offsets.h"
#include "broker/link/sync/destination_cluster.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/data/link/linked_topics.h"
#include "conclave/v1/cut.pb.h"
#include "conclave/v1/link_reports.pb.h"

namespace conclave::link {

// The leader and the offsets of one partition of the source.
struct SourceEnd {
  absl::StatusOr<SourceLeader> leader;
  absl::StatusOr<SourceBounds> bounds;
};

// The partitions of each topic in their order, by the name of the topic.
using SourceEnds = std::map<std::string, std::vector<SourceEnd>>;

// Reads the leaders and the offsets of `topics` from the source cluster. Returns an entry for each
// partition that a topic has here or at the source.
Future<SourceEnds> ReadSourceEnds(SourceClient& source, const LinkedTopics& topics);

// Returns the promoted topics that have received records at the source since their promotion.
// For a topic whose end offsets the source does not report, it keeps the entry of `previous`.
Future<std::vector<v1::LateWrites>> FindLateWrites(SourceClient& source, LinkedTopics topics,
                                                   std::vector<v1::LateWrites> previous);

// Returns the report of a partition's mirror; nullptr if there is none.
const v1::CopyReport* FindCopy(const LinkedTopics& topics, const MirrorReports& copies,
                               const SourcePartition& partition);
// Returns true if the mirror has all records below `end`. `copy` may be nullptr.
bool HasReached(const v1::CopyReport* copy, const SourceEnd& end);
// Returns the name of a partition whose records below `ends` are not all here; empty if there is
// none. It skips the partitions that `choice` excludes.
std::string FindUncopiedEnd(const LinkedTopics& topics, const MirrorReports& copies,
                            const SourceEnds& ends, const v1::CutChoice& choice = {});
// Returns the log starts in `ends` that the mirrors have not followed yet.
LogStarts StartsToRelease(const LinkedTopics& topics, const MirrorReports& copies,
                          const SourceEnds& ends);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_SYNC_SOURCE_ENDS_H_
