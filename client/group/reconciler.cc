#include "client/group/reconciler.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "client/base/denial.h"
#include "common/base/error/error.h"
#include "common/network/rpc/group_methods.h"

namespace conclave::client {
namespace {

constexpr Duration kFetchOffsetsTimeout = Duration::Seconds(30);

}  // namespace

void Reconciler::SetTarget(GroupPartitions partitions, const std::string& reason) {
  if (!owner_.IsMember()) return;
  target_ = std::move(partitions);
  target_reason_ = reason;
  Reconcile();
  // The coordinator needs this report as a confirmation, even if nothing has changed.
  membership_.ReportOwned(held_.All());
}

void Reconciler::Reconcile() {
  if (!owner_.IsMember()) return;
  if (held_.RevokeAllBut(target_) && !std::exchange(shares_deadline_, true))
    revoke_by_ = executor_.clock().Now() + RebalanceTimeoutOf(options_) / 2;
  RevokePartitions();
  StartPartitions();
}

void Reconciler::Rewind() {
  if (!owner_.IsMember()) return;
  std::vector<TopicPartition> revoked = held_.Revoked();
  starting_.clear();
  held_.Rewind();
  if (revoked.empty()) return Reconcile();
  membership_.ReportOwned(held_.All());
  owner_.Report({GroupEvent::Kind::kRevoked, std::move(revoked), target_reason_, absl::OkStatus()});
  Reconcile();
}

void Reconciler::Clear() {
  starting_.clear();
  target_.clear();
  revoking_ = false;
  shares_deadline_ = false;
}

// --- Revoking partitions

void Reconciler::RevokePartitions() {
  if (revoking_) return;
  const std::vector<TopicPartition> revoked = held_.Revoked();
  if (revoked.empty()) {
    shares_deadline_ = false;
    return;
  }
  const MonotonicTime now = executor_.clock().Now();
  if (held_.HasOutstandingRevoked() && now < revoke_by_) {
    executor_.Cancel(revoke_timer_);
    revoke_timer_ = executor_.PostAt(revoke_by_, lifetime_.Guard([this] { Reconcile(); }));
    return;
  }
  if (!options_.auto_commit || options_.transactional) {
    // Commits of the user that are already running must finish first.
    if (!commits_.is_idle()) return;
    return FinishRevocation(revoked, absl::OkStatus());
  }
  revoking_ = true;
  commits_.Commit(CommitQueue::Scope::kConsumed,
                  now + std::min(options_.commit_timeout, RebalanceTimeoutOf(options_) / 3),
                  lifetime_.Guard([this, generation = held_.generation(),
                                   revoked](const absl::Status& committed) {
                    if (generation != held_.generation()) return;
                    revoking_ = false;
                    FinishRevocation(revoked, committed);
                  }));
}

void Reconciler::FinishRevocation(const std::vector<TopicPartition>& partitions,
                                  const absl::Status& committed) {
  absl::Status status = committed;
  for (const TopicPartition& name : partitions) {
    const absl::Status why =
        MakeError(v1::STALE_MEMBER_EPOCH, "the member had to give up ", ToString(name),
                  " before its records were committed, so group ", options_.group,
                  " will read them again; commit before the next Poll, and within "
                  "half of the rebalance timeout");
    if (held_.Remove(name, why)) status.Update(why);
  }
  shares_deadline_ = false;
  membership_.ReportOwned(held_.All());
  owner_.Report({GroupEvent::Kind::kRevoked, partitions, target_reason_, status});
  Reconcile();
}

// --- Starting partitions

void Reconciler::StartPartitions() {
  for (auto it = starting_.begin(); it != starting_.end();) {
    const auto target = target_.find(it->first);
    const bool wanted = target != target_.end() && target->second == it->second.id;
    it = wanted ? std::next(it) : starting_.erase(it);
  }
  const uint64_t token = last_token_ + 1;
  v1::FetchOffsetsRequest request;
  request.set_group(options_.group);
  request.set_require_stable(true);
  for (const auto& [name, id] : target_) {
    if (held_.contains(name) || !starting_.try_emplace(name, StartingPartition{id, token}).second) {
      continue;
    }
    v1::GroupTopicPartitions* topic = request.add_topics();
    topic->set_topic(name.topic);
    topic->set_topic_id(id.ToBytes());
    topic->add_partitions(name.partition.value());
  }
  if (request.topics().empty()) return;
  last_token_ = token;
  caller_.Call<v1::FetchOffsetsRequest, v1::FetchOffsetsResponse>(
      group_methods::kFetchOffsets, std::move(request),
      executor_.clock().Now() + kFetchOffsetsTimeout, nullptr,
      lifetime_.Guard([this, token](absl::StatusOr<v1::FetchOffsetsResponse> response) {
        HandleCommittedOffsets(token, std::move(response));
      }));
}

// Ignores answers to an older request: if the partition was removed from the target and added
// again, a newer request is running.
void Reconciler::HandleCommittedOffsets(uint64_t token,
                                        absl::StatusOr<v1::FetchOffsetsResponse> response) {
  if (!owner_.IsMember()) return;
  if (!response.ok()) return RetryStarting(token, response.status());
  std::vector<TopicPartition> taken;
  absl::Status failed;
  for (const v1::CommittedOffset& answer : response->offsets()) {
    const TopicPartition name{answer.topic(), PartitionIndex(answer.partition())};
    const auto found = starting_.find(name);
    if (found == starting_.end() || found->second.token != token ||
        found->second.id.ToBytes() != answer.topic_id()) {
      continue;
    }
    if (answer.error().code() != v1::NONE) {
      failed = StatusFromError(answer.error());
      continue;
    }
    held_.Add(name, found->second.id, answer);
    starting_.erase(found);
    taken.push_back(name);
  }
  if (!taken.empty()) {
    start_pause_.Reset();
    held_.AssignConsumer();
    membership_.ReportOwned(held_.All());
    owner_.Report(
        {GroupEvent::Kind::kAssigned, std::move(taken), target_reason_, absl::OkStatus()});
  }
  // Also retries partitions for which the answer has no result.
  RetryStarting(token, failed);
}

void Reconciler::RetryStarting(uint64_t token, const absl::Status& why) {
  std::vector<TopicPartition> names;
  for (const auto& [name, taking] : starting_) {
    if (taking.token == token) names.push_back(name);
  }
  if (names.empty()) return;
  const Duration pause = start_pause_.Next(random_);
  executor_.PostAfter(pause, lifetime_.Guard([this, token] {
    for (auto it = starting_.begin(); it != starting_.end();) {
      it = it->second.token == token ? starting_.erase(it) : std::next(it);
    }
    Reconcile();
  }));
  // The previous owner's transaction usually ends within milliseconds, while the pauses are short.
  if (ErrorCodeOf(why) == v1::UNSTABLE_OFFSET_COMMIT && pause < Duration::Milliseconds(500)) return;
  // Does not apply the reset policy: the group may have a committed offset that the member could
  // not fetch.
  owner_.Report(
      {GroupEvent::Kind::kTrouble, std::move(names), "",
       why.ok()
           ? MakeError(v1::UNKNOWN_SERVER_ERROR,
                       "the coordinator's answer lacks the committed offsets of these partitions")
           : why});
  if (IsDenial(why)) owner_.OnDenied(why);
}

}  // namespace conclave::client
