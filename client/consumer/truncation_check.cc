#include "client/consumer/truncation_check.h"

#include <glog/logging.h>

#include <utility>

#include "absl/status/status.h"
#include "client/consumer/consumer_options.h"
#include "common/base/error/error.h"
#include "common/base/types/time.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/fetch_payloads.h"

namespace conclave::client {
namespace {

constexpr Duration kCheckAttemptTimeout = Duration::Seconds(5);

}  // namespace

void TruncationCheck::Add(const TopicPartition& name, AssignedPartition& partition,
                          LeaderEpoch leader, const std::string& endpoint) {
  Check& check = unsent_[endpoint];
  v1::EpochQuery* asked = check.request.add_partitions();
  asked->set_topic(name.topic);
  asked->set_topic_id(partition.topic_id.ToBytes());
  asked->set_partition(name.partition.value());
  asked->set_leader_epoch(partition.epoch->value());
  asked->set_current_leader_epoch(leader.value());
  // Ignores fetch responses of the old leader from now on, because this check does not cover their
  // records.
  partitions_.Invalidate(partition);
  partition.checking = true;
  check.members[name] = {leader, partition.generation};
}

void TruncationCheck::Send() {
  for (auto& [endpoint, check] : std::exchange(unsent_, {})) SendCheck(endpoint, std::move(check));
}

void TruncationCheck::SendCheck(const std::string& endpoint, Check check) {
  CallMethod(context_.transport, endpoint, fetch_methods::kOffsetsForLeaderEpoch, check.request,
             {.deadline = context_.Now() + kCheckAttemptTimeout,
              .node = NodeLabel(context_.metadata.BrokerAt(endpoint))},
             context_.executor,
             lifetime_.Guard([this, endpoint, members = std::move(check.members)](
                                 const absl::StatusOr<v1::OffsetsForLeaderEpochResponse>& answer) {
               if (!answer.ok()) context_.metadata.Failed(endpoint);
               HandleCheckResult(members, answer);
             }));
}

// `members` has the same order as the partitions of the answer.
void TruncationCheck::HandleCheckResult(
    const FetchConnection::Members& members,
    const absl::StatusOr<v1::OffsetsForLeaderEpochResponse>& answer) {
  int index = 0;
  for (const auto& [name, member] : members) {
    const int i = index++;
    AssignedPartition* partition = partitions_.FindCurrent(name, member.generation);
    if (partition == nullptr) continue;
    partition->checking = false;
    if (!answer.ok()) {
      partitions_.HandleError(name, *partition, answer.status());
    } else if (i >= answer->partitions_size()) {
      partitions_.HandleError(
          name, *partition,
          MakeError(v1::NETWORK_EXCEPTION, "the leader's answer lacks this partition"));
    } else if (answer->partitions(i).error().code() != v1::NONE) {
      partitions_.HandleError(name, *partition, StatusFromError(answer->partitions(i).error()));
    } else {
      HandleEpochEnd(name, *partition, member.epoch, answer->partitions(i));
    }
  }
  context_.wake();
}

void TruncationCheck::HandleEpochEnd(const TopicPartition& name, AssignedPartition& partition,
                                     LeaderEpoch leader, const v1::EpochEnd& end) {
  const Offset same_up_to(end.end_offset());
  if (same_up_to >= partition.buffer.fetch_offset()) {
    partition.epoch = leader;
    return;
  }
  const Offset position = partition.buffer.position();
  if (same_up_to < position) return HandleTruncation(name, partition, leader, same_up_to);
  LOG(WARNING) << ToString(name) << ": dropped the fetched records from offset " << same_up_to
               << " on, because they are no longer in the log";
  partitions_.SetPosition(partition, position, leader);
}

void TruncationCheck::HandleTruncation(const TopicPartition& name, AssignedPartition& partition,
                                       LeaderEpoch leader, Offset end) {
  const Offset position = partition.buffer.position();
  const absl::Status why =
      MakeError(v1::LOG_TRUNCATED, ToString(name), ": the consumer's position is ",
                position.value(), ", but the leader of epoch ", leader.value(),
                " has lost the records from offset ", end.value(),
                " on, because a replica that was not in sync became leader. To continue with "
                "the records that are there now, seek to offset ",
                end.value());
  if (context_.options.reset == ResetPolicy::kNone) return partitions_.Fail(name, partition, why);
  LOG(WARNING) << "the position of " << ToString(name) << " moves back from " << position << " to "
               << end << ": " << Describe(why);
  partitions_.SetPosition(partition, end, leader);
  context_.Report({ConsumerEvent::Kind::kTruncated, name, position, end, why});
}

}  // namespace conclave::client
