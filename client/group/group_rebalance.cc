#include <glog/logging.h>

#include <utility>

#include "absl/strings/str_cat.h"
#include "client/base/denial.h"
#include "client/group/group_consumer.h"
#include "common/base/error/error.h"
#include "common/network/rpc/group_methods.h"

// The part of GroupConsumer that changes the owned partitions until they match the target
// assignment.
namespace conclave::client {
namespace {

constexpr Duration kFetchOffsetsTimeout = Duration::Seconds(30);

}  // namespace

void GroupConsumer::OnAssigned(GroupPartitions partitions, const std::string& reason) {
  if (state_ != State::kMember) return;
  target_ = std::move(partitions);
  target_reason_ = reason;
  Reconcile();
  // The coordinator needs this report as a confirmation, even if nothing has changed.
  membership_.ReportOwned(OwnedPartitionsNow());
}

void GroupConsumer::Reconcile() {
  if (state_ != State::kMember) return;
  bool stops = false;
  for (auto& [name, held] : held_) {
    const auto target = target_.find(name);
    if (held.revoked || (target != target_.end() && target->second == held.id)) continue;
    held.last = consumer_.Position(name);
    held.revoked = true;
    stops = true;
  }
  if (stops) {
    AssignConsumer();
    if (!revoke_by_) revoke_by_ = executor_.clock().Now() + rebalance_timeout_ / 2;
  }
  RevokePartitions();
  StartPartitions();
}

// --- Revoking partitions

void GroupConsumer::RevokePartitions() {
  if (revoking_) return;
  std::vector<TopicPartition> revoked;
  bool outstanding = false;
  for (const auto& [name, held] : held_) {
    if (!held.revoked) continue;
    revoked.push_back(name);
    outstanding = outstanding || held.outstanding;
  }
  if (revoked.empty()) return revoke_by_.reset();
  const MonotonicTime now = executor_.clock().Now();
  if (outstanding && now < *revoke_by_) {
    executor_.Cancel(revoke_timer_);
    revoke_timer_ = executor_.PostAt(*revoke_by_, lifetime_.Guard([this] { Reconcile(); }));
    return;
  }
  if (!options_.auto_commit || options_.transactional) {
    // Commits of the user that are already running must finish first.
    if (committing_ || !commit_waiters_.empty()) return;
    return FinishRevocation(revoked, absl::OkStatus());
  }
  revoking_ = true;
  CommitBy(now + std::min(options_.commit_timeout, rebalance_timeout_ / 3),
           lifetime_.Guard(
               [this, generation = membership_generation_, revoked](const absl::Status& committed) {
                 if (generation != membership_generation_) return;
                 revoking_ = false;
                 FinishRevocation(revoked, committed);
               }));
}

void GroupConsumer::FinishRevocation(const std::vector<TopicPartition>& partitions,
                                     const absl::Status& committed) {
  absl::Status status = committed;
  for (const TopicPartition& name : partitions) {
    const absl::Status why =
        MakeError(v1::STALE_MEMBER_EPOCH,
                  absl::StrCat("the member had to give up ", ToString(name),
                               " before its records were committed, so group ", options_.group,
                               " will read them again; commit before the next Poll, and within "
                               "half of the rebalance timeout"));
    if (NoteUncommitted(name, held_.at(name), why)) status.Update(why);
    held_.erase(name);
  }
  revoke_by_.reset();
  membership_.ReportOwned(OwnedPartitionsNow());
  Report({GroupEvent::Kind::kRevoked, partitions, target_reason_, status});
  Reconcile();
}

// --- Starting partitions

void GroupConsumer::StartPartitions() {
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
    if (held_.count(name) > 0 ||
        !starting_.try_emplace(name, StartingPartition{id, token}).second) {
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
void GroupConsumer::HandleCommittedOffsets(uint64_t token,
                                           absl::StatusOr<v1::FetchOffsetsResponse> response) {
  if (state_ != State::kMember) return;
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
    Held& held = held_[name];
    held.id = found->second.id;
    if (const auto before = rewound_.extract(name);
        before && before.mapped().id == held.id && !answer.has_offset())
      held.chosen = before.mapped().chosen;
    if (answer.has_offset()) {
      held.committed = held.consumed = Offset(answer.offset());
      // Other clients send 0 if they do not know the leader epoch.
      held.epoch = LeaderEpoch(answer.leader_epoch() > 0 ? answer.leader_epoch() : -1);
    }
    starting_.erase(found);
    taken.push_back(name);
  }
  if (!taken.empty()) {
    start_pause_.Reset();
    AssignConsumer();
    membership_.ReportOwned(OwnedPartitionsNow());
    Report({GroupEvent::Kind::kAssigned, std::move(taken), target_reason_, absl::OkStatus()});
  }
  // Also retries partitions for which the answer has no result.
  RetryStarting(token, failed);
}

void GroupConsumer::RetryStarting(uint64_t token, const absl::Status& why) {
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
  Report({GroupEvent::Kind::kTrouble, std::move(names), "",
          why.ok() ? MakeError(
                         v1::UNKNOWN_SERVER_ERROR,
                         "the coordinator's answer lacks the committed offsets of these partitions")
                   : why});
  if (IsDenial(why) && poll_) {
    ArmIdleTimer();
    EndPoll(why);
  }
}

void GroupConsumer::AssignConsumer() {
  std::vector<Consumer::Assignment> assignment;
  for (const auto& [name, held] : held_) {
    if (held.revoked) continue;
    const std::optional<Offset> start = held.committed ? held.committed : held.chosen;
    assignment.push_back({name, start ? StartAt::At(*start, held.epoch) : StartAt::Policy()});
  }
  consumer_.Assign(assignment);
}

// Includes partitions that are being revoked.
GroupPartitions GroupConsumer::OwnedPartitionsNow() const {
  GroupPartitions owned;
  for (const auto& [name, held] : held_) owned[name] = held.id;
  return owned;
}

}  // namespace conclave::client
