#ifndef CONCLAVE_BROKER_SERVER_GROUPS_SHARE_SURVEY_H_
#define CONCLAVE_BROKER_SERVER_GROUPS_SHARE_SURVEY_H_

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "broker/server/coordinators/peer_caller.h"
#include "broker/server/groups/share_status.h"
#include "broker/share/progress.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Returns the committed progress of a group in a partition; nullptr if this shard does not have it.
using ProgressFinder =
    std::function<const share::Progress*(const std::string&, const PartitionId&)>;
using ShareSurveyDone = std::function<void(std::vector<ShareStatus>)>;

// Completes the statuses that have a start offset, and keeps their order. It asks the leaders for
// the bounds of their logs and for their state in memory. If no member reads a partition, it counts
// the records from the stored progress. A status whose leader does not answer gets an error.
//
// The age of a record costs its leader the read of one batch, so at most `max_ages` statuses get
// one. The survey takes at most four seconds. Call it on the executor of `peers`, where `done`
// runs, too.
void SurveyShares(PeerCaller& peers, ProgressFinder find, std::vector<ShareStatus> statuses,
                  size_t max_ages, ShareSurveyDone done);

// Returns the indexes of at most `limit` statuses with unfinished records. The pairs of group and
// topic take turns, and each begins with the partitions that have the most such records.
std::vector<size_t> SelectForAges(const std::vector<ShareStatus>& statuses, size_t limit);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUPS_SHARE_SURVEY_H_
