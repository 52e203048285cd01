#ifndef CONCLAVE_BROKER_SERVER_METRICS_GROUP_LAG_H_
#define CONCLAVE_BROKER_SERVER_METRICS_GROUP_LAG_H_

#include <functional>
#include <span>
#include <vector>

#include "broker/group/image.h"
#include "broker/partition/replica_manager.h"
#include "common/base/executor/executor.h"
#include "common/base/metrics/metric_samples.h"
#include "common/network/transport/transport.h"

namespace conclave::broker {

// The maximum number of groups with their own series. The others are summed up as "(other)".
inline constexpr size_t kMaxGroupSeries = 1000;

// Adds the metrics of consumer groups: their members, and how many records they have not read yet.
// The lag is computed from committed offsets, so a group without members has it, too.
//
// The leaders of the partitions know how many records there are. This asks each other broker once,
// and waits at most two seconds. A topic of a group is left out if one of its leaders does not
// answer, because its lag would look too small.
//
// For the lag in seconds, a second request asks each leader for the timestamps of the first unread
// batches, and waits as long. docs/metrics.md describes the limit of these reads.
//
// Each of the `shards` of a broker gets a fraction of the limits for series and for timestamp
// reads.
//
// Must be called on `executor`, the shard's executor. `done` is called there, too;
// `samples` and all other references must stay valid until then.
void AddGroupMetrics(const std::vector<const group::GroupImage*>& images,
                     const ReplicaManager& replicas, Transport& transport, Executor& executor,
                     size_t shards, MetricSamples& samples, std::function<void()> done);

// The definitions of these metrics, for docs/metrics.md.
std::span<const Metric* const> GroupMetrics();

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_GROUP_LAG_H_
