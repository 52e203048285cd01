#ifndef CONCLAVE_BROKER_SERVER_SHARDS_SHARD_SURVEY_H_
#define CONCLAVE_BROKER_SERVER_SHARDS_SHARD_SURVEY_H_

#include <functional>

#include "broker/server/shards/shard_set.h"
#include "common/base/clock/clock.h"

namespace conclave::broker {

// The callback with which a shard answers SurveyShards(). The shard passes a closure that stores
// its answer. The closure runs on the executor of the node, unless the survey has timed out.
using ReportFinding = std::function<void(std::function<void()>)>;

// Asks each shard whose directory is online, and then calls `done`. `ask` runs on the executor of
// the shard, where it may use only `Member::shard`. It gets the index of the directory, and must
// call its ReportFinding once.
//
// If the broker has several directories, the survey waits at most `timeout`, and skips shards that
// are stuck. Call it on the executor of the node, where `done` runs, too.
void SurveyShards(
    ShardSet& shards, Duration timeout,
    const std::function<void(DataDirectoryManager::Member&, int directory, ReportFinding)>& ask,
    std::function<void()> done);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARDS_SHARD_SURVEY_H_
