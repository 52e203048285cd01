#include "broker/partition/isr_change_sender.h"

#include <glog/logging.h>

#include <utility>

#include "common/base/error/error.h"
#include "common/network/rpc/controller_methods.h"

namespace conclave::broker {
namespace {

constexpr Duration kRequestTimeout = Duration::Seconds(5);
// The pause after a request that failed for all partitions.
constexpr Duration kRetryPause = Duration::Milliseconds(100);
// How long a leader waits for the metadata that made its proposal stale.
constexpr Duration kMetadataTimeout = Duration::Seconds(2);

PartitionId IdOf(const v1::PartitionAlteration& proposal) {
  return {TopicId::FromBytes(proposal.topic_id()).value_or(TopicId()),
          PartitionIndex(proposal.partition())};
}

// Returns true if the leader's metadata is older than the controller's. The newer metadata is on
// its way to the leader, and the proposal can have no effect any more.
bool IsStale(v1::ErrorCode code) {
  switch (code) {
    case v1::INVALID_UPDATE_VERSION:
    case v1::FENCED_LEADER_EPOCH:
    case v1::NOT_LEADER_OR_FOLLOWER:
    case v1::UNKNOWN_TOPIC_OR_PARTITION:
    case v1::UNKNOWN_TOPIC_ID:
    case v1::STALE_BROKER_EPOCH:
    case v1::BROKER_ID_NOT_REGISTERED:
      return true;
    default:
      return false;
  }
}

}  // namespace

IsrChangeSender::IsrChangeSender(BrokerId self, LocalPartitionRegistry& partitions,
                                 DirtyReplicaQueue& pending, FailoverCaller& controllers,
                                 Executor& executor)
    : self_(self),
      partitions_(partitions),
      pending_(pending),
      controllers_(controllers),
      executor_(executor) {}

void IsrChangeSender::Propose(const PartitionId& id, LeaderEpoch leader_epoch,
                              const replication::LeaderReplica::Proposal& proposal) {
  executor_.CheckCurrent();
  v1::PartitionAlteration alteration;
  alteration.set_topic_id(id.topic.ToBytes());
  alteration.set_partition(id.index.value());
  alteration.set_leader_epoch(leader_epoch.value());
  alteration.set_partition_epoch(proposal.partition_epoch.value());
  alteration.set_synced(proposal.synced);
  alteration.set_hand_over(proposal.hand_over);
  if (proposal.hand_over) {
    LOG(WARNING) << partitions_.FindReplica(id)->name()
                 << ": there are fewer in-sync replicas than min.insync.replicas, and no eligible "
                    "replica can reach this broker; it asks the controller for another leader";
  }
  for (const replication::IsrMember& member : proposal.isr) {
    v1::IsrMember* proto = alteration.add_new_isr();
    proto->set_broker_id(BrokerOf(member.broker).value());
    proto->set_is_future(IsFutureId(member.broker));
    proto->set_broker_epoch(member.epoch.value());
  }
  proposals_[id] = std::move(alteration);
}

void IsrChangeSender::Flush() {
  executor_.CheckCurrent();
  if (request_in_flight_ || proposals_.empty()) return;
  request_in_flight_ = true;
  v1::AlterPartitionRequest request;
  request.set_broker_id(self_.value());
  request.set_broker_epoch(epoch_.value());
  for (auto& [id, alteration] : std::exchange(proposals_, {})) {
    *request.add_partitions() = std::move(alteration);
  }
  controllers_.Call<v1::AlterPartitionRequest, v1::AlterPartitionResponse>(
      controller_methods::kAlterPartition, request, Repeatable::kNo,
      executor_.clock().Now() + kRequestTimeout,
      [this, request](absl::StatusOr<v1::AlterPartitionResponse> response) {
        OnResponse(request, std::move(response));
      });
}

void IsrChangeSender::OnResponse(const v1::AlterPartitionRequest& request,
                                 absl::StatusOr<v1::AlterPartitionResponse> response) {
  if (!response.ok()) {
    LOG(WARNING) << "cannot change the ISR of " << request.partitions_size()
                 << " partitions; the leaders try again: " << Describe(response.status());
    executor_.PostAfter(kRetryPause, [this, request, status = response.status()] {
      request_in_flight_ = false;
      for (const v1::PartitionAlteration& proposal : request.partitions()) {
        OnResult(proposal, status);
      }
      Flush();
    });
    return;
  }
  request_in_flight_ = false;
  std::map<PartitionId, absl::Status> results;
  for (const v1::PartitionAlterationResult& result : response->partitions()) {
    const auto topic = TopicId::FromBytes(result.topic_id());
    if (!topic) continue;
    results[{*topic, PartitionIndex(result.partition())}] = StatusFromError(result.error());
  }
  for (const v1::PartitionAlteration& proposal : request.partitions()) {
    const auto result = results.find(IdOf(proposal));
    OnResult(proposal, result == results.end()
                           ? MakeError(v1::UNKNOWN_SERVER_ERROR,
                                       "the controller's response does not contain this partition")
                           : result->second);
  }
  Flush();
}

ReplicaHandle IsrChangeSender::FindWaitingLeader(const v1::PartitionAlteration& proposal) {
  Replica* replica = partitions_.FindReplica(IdOf(proposal));
  const replication::LeaderReplica* leader = replica == nullptr ? nullptr : replica->leader();
  if (leader == nullptr || leader->leader_epoch().value() != proposal.leader_epoch() ||
      leader->partition_epoch().value() != proposal.partition_epoch() ||
      !leader->HasProposalInFlight()) {
    return {};
  }
  return {pending_, replica};
}

void IsrChangeSender::OnResult(const v1::PartitionAlteration& proposal,
                               const absl::Status& status) {
  const ReplicaHandle replica = FindWaitingLeader(proposal);
  if (!replica) return;
  const v1::ErrorCode code = ErrorCodeOf(status);
  if (code == v1::NONE) return;
  VLOG(1) << replica->name() << ": the ISR change failed: " << Describe(status);
  const MonotonicTime now = executor_.clock().Now();
  if (IsStale(code)) {
    // The newer metadata normally ends the wait. It never arrives if the controller lost its
    // leadership before the change was committed.
    executor_.PostAfter(kMetadataTimeout, [this, proposal] {
      const ReplicaHandle waiting = FindWaitingLeader(proposal);
      if (waiting) waiting->leader()->ProposalRefused(executor_.clock().Now());
    });
    return;
  }
  if (HasNoEffect(code)) {
    replica->leader()->ProposalRefused(now);
  } else {
    replica->leader()->ProposalOutcomeUnknown(now);
  }
}

}  // namespace conclave::broker
