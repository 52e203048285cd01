#ifndef CONCLAVE_BROKER_SERVER_SHARDS_SHARD_SURVEY_H_
#define CONCLAVE_BROKER_SERVER_SHARDS_SHARD_SURVEY_H_

#include <functional>

#include "broker/server/shards/shard_set.h"
#include "common/clock/clock.h"

namespace conclave::broker {

// Receives what a shard has found. The function runs on the executor of the node, unless it comes
// too late.
using ReportFinding = std::function<void(std::function<void()>)>;

// Asks each shard whose directory is online, and then calls `done`. `ask` runs on the executor of
// the shard, where it may use only `Member::shard`. It gets the index of the directory, and must
// call the function once.
//
// If the broker has several directories, this waits only for `timeout`, and not at all for a shard
// that is stuck. Call it on the executor of the node, where `done` runs, too.
void SurveyShards(
    ShardSet& shards, Duration timeout,
    const std::function<void(ServedDirectory::Member&, int directory, ReportFinding)>& ask,
    std::function<void()> done);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARDS_SHARD_SURVEY_H_
