#ifndef CONCLAVE_CLIENT_GROUP_GROUP_CONSUMER_OPTIONS_H_
#define CONCLAVE_CLIENT_GROUP_GROUP_CONSUMER_OPTIONS_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "client/consumer/consumer_options.h"
#include "common/base/types/time.h"

namespace conclave::client {

// An event that a member of a group reports to the program, such as a changed assignment.
struct GroupEvent {
  enum class Kind {
    // The member owns these partitions from now on. `reason` is the reason of the rebalance.
    kAssigned,
    // The member no longer owns these partitions. `status` contains an error if Poll() has returned
    // records of them that are not committed.
    kRevoked,
    // The member is no longer in the group, for the reason in `status`. It joins again, unless the
    // coordinator refuses it. It no longer owns these partitions, and cannot commit their offsets,
    // because other members may own them already.
    kLost,
    // An automatic commit failed, or the member could not start to read partitions; it retries.
    // Also reported if a topic was deleted: its partitions are not read, and the coordinator takes
    // them back.
    kTrouble,
  };
  Kind kind;
  std::vector<TopicPartition> partitions;
  std::string reason;
  absl::Status status;
};

struct GroupConsumerOptions {
  // The options of the underlying Consumer, which fetches the records. The reset policy applies to
  // partitions for which the group has no committed offset.
  ConsumerOptions consumer;
  std::string group;
  // A name that 'conclave group describe' shows.
  std::string client_id;
  // The instance id for static membership (KIP-345). A member that returns with the same instance
  // id within its session timeout gets the same partitions without a rebalance. While another
  // member with that id is connected, it waits, for at most 1.5 session timeouts. Empty for a
  // dynamic member.
  std::string instance_id;
  // The assignment strategy that this member requests: uniform, range or sticky; uniform if it is
  // empty. The coordinator uses the strategy that most members request.
  std::string assignor;
  // The coordinator removes a member that sends no heartbeat for this time. It removes a dynamic
  // member earlier if the member's stream breaks and the member does not reconnect within 200 ms.
  Duration session_timeout = Duration::Seconds(10);
  // The coordinator removes a member that does not revoke a partition within this time. By default
  // it is twice `max_poll_interval`, at most an hour, so that a rebalance waits for the work on the
  // last Poll().
  std::optional<Duration> rebalance_timeout;
  // The member leaves the group if the user does not call Poll() for this time
  // (max.poll.interval.ms). Duration::Infinite() means never.
  Duration max_poll_interval = Duration::Seconds(300);
  // If true, the member commits the offsets of consumed records every `auto_commit_interval`,
  // before it revokes partitions, and in Close(). If false, only Commit() commits them.
  //
  // In both cases the member commits the position that the reset policy has chosen. Otherwise the
  // policy could choose a later position for the partition's next owner, which would skip records.
  bool auto_commit = true;
  Duration auto_commit_interval = Duration::Seconds(5);
  // If true, the member commits only its first position, and `auto_commit` has no effect. Its
  // offsets go into the transactions of a TransactionalProducer; see OffsetsForTransaction().
  bool transactional = false;
  // How long the member retries a commit.
  Duration commit_timeout = Duration::Seconds(30);
  // Receives all events. Called on the executor. It may call every method except the destructor.
  std::function<void(const GroupEvent&)> on_event;
};

// Returns INVALID_CONFIG for the first option that cannot work. Poll() then returns this error.
absl::Status CheckOptions(const GroupConsumerOptions& options);

// Returns `rebalance_timeout`, or its default.
Duration RebalanceTimeoutOf(const GroupConsumerOptions& options);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_GROUP_GROUP_CONSUMER_OPTIONS_H_
