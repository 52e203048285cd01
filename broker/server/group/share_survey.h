#ifndef CONCLAVE_BROKER_SERVER_GROUP_SHARE_SURVEY_H_
#define CONCLAVE_BROKER_SERVER_GROUP_SHARE_SURVEY_H_

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "broker/server/coordinator/inter_broker_client.h"
#include "broker/server/group/share_status.h"
#include "broker/share/progress.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Returns the committed progress of a group in a partition; nullptr if this shard does not have it.
using ProgressFinder =
    std::function<const share::Progress*(const std::string&, const PartitionId&)>;
using ShareSurveyDone = std::function<void(std::vector<ShareStatus>)>;

// Fills in the record counts of each share partition in `statuses` that has a start offset. The
// order stays the same. It asks the leaders for the bounds of their logs and for their state in
// memory. If no member reads a partition, it counts the records from the stored progress. A status
// whose leader does not answer gets an error.
//
// To find the age of a record, the leader must read a batch. So at most `max_ages` statuses get an
// age. The survey takes at most four seconds. Call it on the executor of `peers`, where `done`
// runs, too.
void SurveyShares(InterBrokerClient& peers, ProgressFinder find, std::vector<ShareStatus> statuses,
                  size_t max_ages, ShareSurveyDone done);

// Chooses the share partitions whose record age is measured. Returns the indexes of at most `limit`
// statuses with unfinished records. It selects round-robin among the (group, topic) pairs. Within a
// pair, the partitions with the most unfinished records come first.
std::vector<size_t> SelectForAges(const std::vector<ShareStatus>& statuses, size_t limit);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUP_SHARE_SURVEY_H_
