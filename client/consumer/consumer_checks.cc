#include <glog/logging.h>

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "client/consumer/consumer.h"
#include "common/base/error/error.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/fetch_payloads.h"

// The part of Consumer that checks, after a change of leader, whether the records that were read
// are still in the log (KIP-320).
namespace conclave::client {
namespace {

constexpr Duration kCheckAttemptTimeout = Duration::Seconds(5);

}  // namespace

void Consumer::AddCheck(const TopicPartition& name, Partition& partition, LeaderEpoch leader,
                        Check& check) {
  v1::EpochQuery* asked = check.request.add_partitions();
  asked->set_topic(name.topic);
  asked->set_topic_id(partition.topic_id.ToBytes());
  asked->set_partition(name.partition.value());
  asked->set_leader_epoch(partition.epoch->value());
  asked->set_current_leader_epoch(leader.value());
  // Ignores fetch responses of the old leader from now on, because this check does not cover their
  // records.
  partition.generation = ++last_generation_;
  partition.checking = true;
  check.members[name] = {leader, partition.generation};
}

void Consumer::SendCheck(const std::string& endpoint, Check check) {
  CallMethod<v1::OffsetsForLeaderEpochRequest, v1::OffsetsForLeaderEpochResponse>(
      transport_, endpoint, fetch_methods::kOffsetsForLeaderEpoch, check.request,
      {.deadline = executor_.clock().Now() + kCheckAttemptTimeout,
       .node = NodeLabel(metadata_.BrokerAt(endpoint))},
      executor_,
      lifetime_.Guard([this, endpoint, members = std::move(check.members)](
                          const absl::StatusOr<v1::OffsetsForLeaderEpochResponse>& answer) {
        if (!answer.ok()) metadata_.Failed(endpoint);
        HandleCheckResult(members, answer);
      }));
}

// `members` has the same order as the partitions of the answer.
void Consumer::HandleCheckResult(const FetchConnection::Members& members,
                                 const absl::StatusOr<v1::OffsetsForLeaderEpochResponse>& answer) {
  int index = 0;
  for (const auto& [name, member] : members) {
    const int i = index++;
    Partition* partition = Find(name);
    if (partition == nullptr || partition->generation != member.generation) continue;
    partition->checking = false;
    if (!answer.ok()) {
      HandleError(name, *partition, answer.status());
    } else if (i >= answer->partitions_size()) {
      HandleError(name, *partition,
                  MakeError(v1::NETWORK_EXCEPTION, "the leader's answer lacks this partition"));
    } else if (answer->partitions(i).error().code() != v1::NONE) {
      HandleError(name, *partition, StatusFromError(answer->partitions(i).error()));
    } else {
      HandleEpochEnd(name, *partition, member.epoch, answer->partitions(i));
    }
  }
  Wake();
}

void Consumer::HandleEpochEnd(const TopicPartition& name, Partition& partition, LeaderEpoch leader,
                              const v1::EpochEnd& end) {
  const Offset same_up_to(end.end_offset());
  if (same_up_to >= partition.buffer.fetch_offset()) {
    partition.epoch = leader;
    return;
  }
  const Offset position = partition.buffer.position();
  if (same_up_to < position) return HandleTruncation(name, partition, leader, same_up_to);
  LOG(WARNING) << ToString(name) << ": dropped the fetched records from offset " << same_up_to
               << " on, because they are no longer in the log";
  SetPosition(partition, position, leader);
}

void Consumer::HandleTruncation(const TopicPartition& name, Partition& partition,
                                LeaderEpoch leader, Offset end) {
  const Offset position = partition.buffer.position();
  const absl::Status why = MakeError(
      v1::LOG_TRUNCATED,
      absl::StrCat(ToString(name), ": the consumer's position is ", position.value(),
                   ", but the leader of epoch ", leader.value(),
                   " has lost the records from offset ", end.value(),
                   " on, because a replica that was not in sync became leader. To continue with "
                   "the records that are there now, seek to offset ",
                   end.value()));
  if (options_.reset == ResetPolicy::kNone) return Fail(name, partition, why);
  LOG(WARNING) << "the position of " << ToString(name) << " moves back from " << position << " to "
               << end << ": " << Describe(why);
  SetPosition(partition, end, leader);
  Report({ConsumerEvent::Kind::kTruncated, name, position, end, why});
}

}  // namespace conclave::client
