#include "tests/simulation/cluster/kafka/classic_member.h"

#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "common/data/kafka/messages/heartbeat.h"
#include "common/data/kafka/messages/leave_group.h"

namespace conclave::cluster_sim {
namespace {

constexpr int32_t kClassicSessionMs = 6'000;
constexpr int32_t kClassicRebalanceMs = 8'000;
constexpr Duration kJoinTimeout = Duration::Milliseconds(kClassicRebalanceMs + 5'000);

}  // namespace

ClassicKafkaMember::ClassicKafkaMember(KafkaClient& client, GroupLedger& ledger,
                                       Assignments& assignments)
    : client_(client),
      ledger_(ledger),
      assignments_(assignments),
      instance_id_(client.random().Chance(0.3) ? client.host().name() : ""),
      running_(Run()) {}

Future<bool> ClassicKafkaMember::Run() {
  for (;;) {
    while (coordinator_.empty()) {
      auto finding = client_.FindCoordinator(ledger_.group());
      coordinator_ = co_await finding;
    }
    auto step = must_join_ ? Join() : Heartbeat();
    const bool has_coordinator = co_await step;
    if (!is_calm_ && client_.random().Chance(0.03)) co_await LeaveOrCrash();
    if (!has_coordinator) coordinator_.clear();
    co_await client_.Pause(must_join_ ? 50 : 1'500);
  }
  co_return true;
}

bool ClassicKafkaMember::HandleError(const char* api, kafka::ErrorCode code) {
  using enum kafka::ErrorCode;
  // A static member is fenced if an earlier JoinGroup of its own arrives late.
  client_.ExpectOneOf(
      api, code,
      GroupLedger::CoordinatorErrorsAnd({kMemberIdRequired, kUnknownMemberId, kIllegalGeneration,
                                         kRebalanceInProgress, kFencedInstanceId}));
  if (code == kUnknownMemberId || code == kFencedInstanceId) id_.clear();
  if (code == kNotCoordinator || code == kCoordinatorNotAvailable) return false;
  must_join_ = must_join_ || (code != kNone && code != kCoordinatorLoadInProgress);
  return true;
}

Future<bool> ClassicKafkaMember::Join() {
  owned_.clear();
  kafka::JoinGroupRequest join;
  join.group_id = ledger_.group();
  join.session_timeout_ms = kClassicSessionMs;
  join.rebalance_timeout_ms = kClassicRebalanceMs;
  join.member_id = id_;
  if (!instance_id_.empty()) join.group_instance_id = instance_id_;
  join.protocol_type = "simulation";
  join.protocols.emplace_back().name = "random";
  const auto joined =
      co_await client_.SocketTo(coordinator_).Call(9, std::move(join), kJoinTimeout);
  if (!joined) co_return false;
  if (joined->error_code == kafka::ErrorCode::kMemberIdRequired) id_ = joined->member_id;
  if (joined->error_code != kafka::ErrorCode::kNone)
    co_return HandleError("JoinGroup", joined->error_code);
  id_ = joined->member_id;
  generation_ = joined->generation_id;

  auto syncing = client_.SocketTo(coordinator_).Call(5, SyncFor(*joined), kJoinTimeout);
  const auto synced = co_await syncing;
  if (!synced) co_return false;
  if (synced->error_code != kafka::ErrorCode::kNone)
    co_return HandleError("SyncGroup", synced->error_code);
  Adopt(synced->assignment);
  co_return true;
}

// An assignment is a random name for the whole, and then the partitions of the member.
kafka::SyncGroupRequest ClassicKafkaMember::SyncFor(const kafka::JoinGroupResponse& joined) {
  kafka::SyncGroupRequest sync;
  sync.group_id = ledger_.group();
  sync.generation_id = generation_;
  sync.member_id = id_;
  if (!instance_id_.empty()) sync.group_instance_id = instance_id_;
  if (joined.members.empty() || joined.skip_assignment) return sync;
  const std::string name = absl::StrCat(client_.random().Next());
  for (const auto& member : joined.members) sync.assignments.push_back({member.member_id, name});
  for (int32_t i = 0; i < ledger_.partitions(); ++i) {
    absl::StrAppend(&sync.assignments[client_.random().Below(sync.assignments.size())].assignment,
                    " ", i);
  }
  return sync;
}

void ClassicKafkaMember::Adopt(const std::string& assignment) {
  const std::vector<std::string> words = absl::StrSplit(assignment, ' ');
  if (assignments_.try_emplace(generation_, words[0]).first->second != words[0]) {
    return client_.cluster().Break(
        absl::StrCat("generation ", generation_, " of a classic group has two assignments"));
  }
  for (size_t i = 1; i < words.size(); ++i) owned_[std::stoi(words[i])] = generation_;
  must_join_ = false;
  ledger_.coverage().Count("classic assignments");
}

Future<bool> ClassicKafkaMember::Heartbeat() {
  auto committing = ledger_.CommitAndCheck(client_, coordinator_, id_, generation_, owned_);
  co_await committing;
  kafka::HeartbeatRequest request;
  request.group_id = ledger_.group();
  request.generation_id = generation_;
  request.member_id = id_;
  const auto response =
      co_await client_.SocketTo(coordinator_).Call(4, std::move(request), KafkaClient::kTimeout);
  co_return response&& HandleError("Heartbeat", response->error_code);
}

Future<bool> ClassicKafkaMember::LeaveOrCrash() {
  kafka::LeaveGroupRequest request;
  request.group_id = ledger_.group();
  request.member_id = std::exchange(id_, "");
  must_join_ = true;
  owned_.clear();
  if (client_.random().Chance(0.5)) co_return true;
  co_await client_.SocketTo(coordinator_).Call(2, std::move(request), KafkaClient::kTimeout);
  co_return true;
}

}  // namespace conclave::cluster_sim
