#include <glog/logging.h>

#include "client/consumer/consumer.h"
#include "common/base/error/error.h"

// The part of Consumer that leaves a follower in its rack when that follower fails (KIP-392).
namespace conclave::client {

void Consumer::ReturnToLeader(const TopicPartition& name, Partition& partition,
                              const absl::Status& why) {
  VLOG(1) << ToString(name) << " returns from a follower to the leader: " << Describe(why);
  partition.generation = ++last_generation_;
  partition.replica.OnFollowerFailed(executor_.clock().Now());
  metadata_.Refresh();
  Wake();
}

void Consumer::ReturnToLeaders(const FetchConnection& from, const absl::Status& why) {
  for (const auto& [name, member] : from.members()) {
    Partition* partition = Find(name);
    if (member.is_follower && partition != nullptr && partition->generation == member.generation) {
      ReturnToLeader(name, *partition, why);
    }
  }
}

// An idle partition must stay in its rack, so silence alone is no failure. A broker answers every
// new stream at once, which tells an idle follower from one that hangs.
void Consumer::ProbeFollower(FetchConnection& connection, MonotonicTime overdue_before) {
  if (!connection.has_follower()) return;
  const std::optional<MonotonicTime> since = connection.unanswered_since();
  if (!since) return OpenStream(connection, connection.members());
  if (*since > overdue_before) return;
  metadata_.Failed(connection.endpoint());
  ReturnToLeaders(connection, MakeError(v1::REQUEST_TIMED_OUT, "the follower does not answer"));
}

void Consumer::RefreshIfAwaitingFollower() {
  for (const auto& [name, partition] : partitions_) {
    if (ReplicaChoice::AwaitsFollower(metadata_, name, options_.rack)) return metadata_.Refresh();
  }
}

}  // namespace conclave::client
