#include "tests/simulation/cluster/kafka/migrating_member.h"

#include <cstddef>
#include <set>
#include <utility>
#include <vector>

#include "common/data/kafka/frame.h"
#include "common/data/kafka/messages/consumer_protocol.h"
#include "common/data/kafka/messages/heartbeat.h"
#include "common/data/kafka/messages/leave_group.h"

namespace conclave::cluster_sim {
namespace {

// The session timeout, and also the rebalance timeout.
constexpr int32_t kMigratingTimeoutMs = 20'000;
constexpr Duration kMigratingCallTimeout = Duration::Milliseconds(kMigratingTimeoutMs + 5'000);
// This is less than the timeouts, because a deposed coordinator may answer for a while.
constexpr Duration kMigratingSafeSpan = Duration::Seconds(5);

template <class Topics>
std::set<int32_t> ListedPartitions(const Topics& topics) {
  std::set<int32_t> indexes;
  for (const auto& topic : topics) indexes.insert(topic.partitions.begin(), topic.partitions.end());
  return indexes;
}

// Assigns the partitions round-robin, but leaves out those that another member still owns.
std::vector<int32_t> CooperativeShare(const kafka::JoinGroupResponse& joined, size_t member,
                                      int32_t partitions) {
  std::set<int32_t> share;
  for (size_t i = member; i < static_cast<size_t>(partitions); i += joined.members.size())
    share.insert(static_cast<int32_t>(i));
  for (size_t other = 0; other < joined.members.size(); ++other) {
    kafka::ConsumerProtocolSubscription sent;
    if (other == member || !kafka::ReadEmbedded(joined.members[other].metadata, sent).ok())
      continue;
    for (const int32_t index : ListedPartitions(sent.owned_partitions)) share.erase(index);
  }
  return {share.begin(), share.end()};
}

}  // namespace

MigratingKafkaMember::MigratingKafkaMember(KafkaClient& client, GroupLedger& ledger,
                                           PartitionLease::Owners& owners)
    : client_(client),
      ledger_(ledger),
      lease_(client, owners),
      is_eager_(client.random().Chance(0.5)),
      polling_(client, ledger, owners, &uses_classic_),
      running_(Run()) {}

void MigratingKafkaMember::Calm() {
  is_calm_ = true;
  polling_.Calm();
}

Future<bool> MigratingKafkaMember::Run() {
  for (;;) {
    while (!uses_classic_) co_await client_.Pause(1'000);
    while (coordinator_.empty()) {
      auto finding = client_.FindCoordinator(ledger_.group());
      coordinator_ = co_await finding;
    }
    auto step = must_join_ ? Join() : Heartbeat();
    const bool has_coordinator = co_await step;
    if (!is_calm_ && client_.random().Chance(0.05)) {
      co_await LeaveOrCrash();
      uses_classic_ = false;
    }
    if (!has_coordinator) coordinator_.clear();
    co_await client_.Pause(must_join_ ? 200 : 1'000);
  }
  co_return true;
}

bool MigratingKafkaMember::HandleError(const char* api, kafka::ErrorCode code) {
  using enum kafka::ErrorCode;
  client_.ExpectOneOf(
      api, code,
      GroupLedger::CoordinatorErrorsAnd(
          {kMemberIdRequired, kUnknownMemberId, kIllegalGeneration, kRebalanceInProgress}));
  if (code == kUnknownMemberId) StartAgain();
  if (code == kIllegalGeneration) lease_.Adopt({});
  if (code == kNotCoordinator || code == kCoordinatorNotAvailable) return false;
  must_join_ = must_join_ || (code != kNone && code != kCoordinatorLoadInProgress);
  return true;
}

kafka::JoinGroupRequest MigratingKafkaMember::NextJoin() const {
  kafka::ConsumerProtocolSubscription subscription;
  subscription.topics = {client_.topic()};
  subscription.owned_partitions = {{client_.topic(), {}}};
  for (const auto& [index, number] : lease_.owned()) {
    if (!is_eager_) subscription.owned_partitions[0].partitions.push_back(index);
  }
  kafka::JoinGroupRequest join;
  join.group_id = ledger_.group();
  join.session_timeout_ms = kMigratingTimeoutMs;
  join.rebalance_timeout_ms = kMigratingTimeoutMs;
  join.member_id = id_;
  join.protocol_type = "consumer";
  join.protocols.emplace_back().name = "cooperative-sticky";
  join.protocols.back().metadata = kafka::WriteEmbedded(1, subscription);
  return join;
}

Future<bool> MigratingKafkaMember::Join() {
  // An eager member stops reading. It keeps its state for the partitions in case the generation
  // stays the same, because the coordinator then still accepts its late commits.
  if (is_eager_) lease_.SetSafeUntil(MonotonicTime());
  auto joining = client_.SocketTo(coordinator_).Call(9, NextJoin(), kMigratingCallTimeout);
  const auto joined = co_await joining;
  if (!joined) {
    // The request may still arrive. A classic group would then trust its outdated partitions.
    StartAgain();
    co_return false;
  }
  if (joined->error_code == kafka::ErrorCode::kMemberIdRequired) id_ = joined->member_id;
  if (joined->error_code != kafka::ErrorCode::kNone)
    co_return HandleError("JoinGroup", joined->error_code);
  if (is_eager_ && joined->generation_id != generation_) lease_.Adopt({});
  generation_ = joined->generation_id;
  const bool had_leader = std::exchange(has_leader_, !joined->leader.empty());
  if (!has_leader_) ledger_.coverage().Count("classic joins of mixed groups");
  if (has_leader_ && !had_leader) ledger_.coverage().Count("returns to classic groups");
  auto syncing = Sync(SyncFor(*joined));
  co_return co_await syncing;
}

kafka::SyncGroupRequest MigratingKafkaMember::SyncFor(
    const kafka::JoinGroupResponse& joined) const {
  kafka::SyncGroupRequest sync;
  sync.group_id = ledger_.group();
  sync.generation_id = generation_;
  sync.member_id = id_;
  sync.protocol_type = joined.protocol_type;
  sync.protocol_name = joined.protocol_name;
  for (size_t i = 0; i < joined.members.size(); ++i) {
    kafka::ConsumerProtocolAssignment share;
    share.assigned_partitions = {
        {client_.topic(), CooperativeShare(joined, i, ledger_.partitions())}};
    sync.assignments.push_back({joined.members[i].member_id, kafka::WriteEmbedded(0, share)});
  }
  return sync;
}

Future<bool> MigratingKafkaMember::Sync(kafka::SyncGroupRequest request) {
  const MonotonicTime safe_until = client_.Now() + kMigratingSafeSpan;
  auto syncing = client_.SocketTo(coordinator_).Call(5, std::move(request), kMigratingCallTimeout);
  const auto synced = co_await syncing;
  if (!synced) co_return false;
  if (synced->error_code != kafka::ErrorCode::kNone)
    co_return HandleError("SyncGroup", synced->error_code);
  // The member may have been removed while a late response was on its way.
  if (client_.Now() >= safe_until) co_return true;
  kafka::ConsumerProtocolAssignment assignment;
  if (!kafka::ReadEmbedded(synced->assignment, assignment).ok())
    client_.cluster().Break("a classic consumer cannot read its assignment");
  lease_.SetSafeUntil(safe_until);
  must_join_ = lease_.Adopt(ListedPartitions(assignment.assigned_partitions)).revoked > 0;
  co_return true;
}

Future<bool> MigratingKafkaMember::Heartbeat() {
  auto committing = ledger_.CommitAndCheck(client_, coordinator_, id_, generation_, lease_.owned());
  co_await committing;
  kafka::HeartbeatRequest request;
  request.group_id = ledger_.group();
  request.generation_id = generation_;
  request.member_id = id_;
  const MonotonicTime safe_until = client_.Now() + kMigratingSafeSpan;
  const auto response =
      co_await client_.SocketTo(coordinator_).Call(4, std::move(request), KafkaClient::kTimeout);
  if (!response) co_return false;
  if (response->error_code == kafka::ErrorCode::kNone) lease_.SetSafeUntil(safe_until);
  co_return HandleError("Heartbeat", response->error_code);
}

void MigratingKafkaMember::StartAgain() {
  lease_.Adopt({});
  id_.clear();
  must_join_ = true;
  has_leader_ = true;
}

Future<bool> MigratingKafkaMember::LeaveOrCrash() {
  kafka::LeaveGroupRequest request;
  request.group_id = ledger_.group();
  request.member_id = id_;
  StartAgain();
  if (client_.random().Chance(0.1)) co_return true;
  co_await client_.SocketTo(coordinator_).Call(2, std::move(request), KafkaClient::kTimeout);
  co_return true;
}

}  // namespace conclave::cluster_sim
