#include "tests/simulation/cluster/kafka/polling_member.h"

#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

namespace conclave::cluster_sim {
namespace {

// Less than the session timeout of 45 s, because a deposed coordinator may answer for a while.
constexpr Duration kSafeSpan = Duration::Seconds(30);

std::vector<kafka::ErrorCode> PollingErrors() {
  return GroupLedger::CoordinatorErrorsAnd(
      {kafka::ErrorCode::kUnknownMemberId, kafka::ErrorCode::kFencedMemberEpoch});
}

}  // namespace

PollingKafkaMember::PollingKafkaMember(KafkaClient& client, GroupLedger& ledger,
                                       PartitionLease::Owners& owners, bool* uses_classic)
    : client_(client),
      ledger_(ledger),
      lease_(client, owners),
      uses_classic_(uses_classic),
      id_(absl::StrCat(client.random().Next())),
      running_(Run()) {}

Future<bool> PollingKafkaMember::Run() {
  for (;;) {
    while (uses_classic_ != nullptr && *uses_classic_) co_await client_.Pause(1'000);
    while (coordinator_.empty()) {
      auto finding = client_.FindCoordinator(ledger_.group());
      coordinator_ = co_await finding;
    }
    const bool has_coordinator = co_await Heartbeat();
    if (!has_coordinator) {
      coordinator_.clear();
      continue;
    }
    auto committing = ledger_.CommitAndCheck(client_, coordinator_, id_, epoch_, owned());
    co_await committing;
    if (!is_calm_ && client_.random().Chance(uses_classic_ == nullptr ? 0.04 : 0.25)) {
      co_await LeaveOrCrash();
      if (uses_classic_ != nullptr) *uses_classic_ = true;
    }
    co_await client_.Pause(must_report_ ? 50 : 1'500);
  }
  co_return true;
}

kafka::ConsumerGroupHeartbeatRequest PollingKafkaMember::NextHeartbeat() const {
  kafka::ConsumerGroupHeartbeatRequest request;
  request.group_id = ledger_.group();
  request.member_id = id_;
  request.member_epoch = epoch_;
  if (must_send_all_) {
    request.rebalance_timeout_ms = 60'000;
    request.subscribed_topic_names = {client_.topic()};
  }
  if (!must_send_all_ && !must_report_) return request;
  request.topic_partitions.emplace();
  if (!owned().empty()) request.topic_partitions->emplace_back().topic_id = client_.topic_id();
  for (const auto& entry : owned())
    request.topic_partitions->back().partitions.push_back(entry.first);
  return request;
}

Future<bool> PollingKafkaMember::Heartbeat() {
  const MonotonicTime sent_at = client_.Now();
  auto sending = client_.SocketTo(coordinator_).Call(1, NextHeartbeat(), KafkaClient::kTimeout);
  const auto response = co_await sending;
  must_send_all_ = !response || response->error_code != kafka::ErrorCode::kNone;
  if (!response) co_return false;
  const kafka::ErrorCode code = response->error_code;
  client_.ExpectOneOf("ConsumerGroupHeartbeat", code, PollingErrors());
  if (code == kafka::ErrorCode::kUnknownMemberId || code == kafka::ErrorCode::kFencedMemberEpoch) {
    StartAgain();
  }
  if (code != kafka::ErrorCode::kNone) co_return false;
  epoch_ = response->member_epoch;
  lease_.SetSafeUntil(sent_at + kSafeSpan);
  must_report_ = false;
  if (response->assignment) Adopt(*response->assignment);
  co_return true;
}

void PollingKafkaMember::Adopt(
    const kafka::ConsumerGroupHeartbeatResponse::Assignment& assignment) {
  std::set<int32_t> assigned;
  for (const auto& topic : assignment.topic_partitions) {
    assigned.insert(topic.partitions.begin(), topic.partitions.end());
  }
  const PartitionLease::Changes changes = lease_.Adopt(assigned);
  must_report_ = changes.revoked + changes.added > 0;
  ledger_.coverage().Count("partitions assigned by heartbeats", changes.added);
}

void PollingKafkaMember::StartAgain() {
  if (lease_.Adopt({}).revoked > 0) must_report_ = true;
  epoch_ = 0;
  must_send_all_ = true;
}

Future<bool> PollingKafkaMember::LeaveOrCrash() {
  StartAgain();
  kafka::ConsumerGroupHeartbeatRequest request;
  request.group_id = ledger_.group();
  request.member_id = std::exchange(id_, absl::StrCat(client_.random().Next()));
  request.member_epoch = -1;
  // After a crash, the group waits for the session timeout.
  if (client_.random().Chance(0.1)) co_return true;
  co_await client_.SocketTo(coordinator_).Call(1, std::move(request), KafkaClient::kTimeout);
  co_return true;
}

}  // namespace conclave::cluster_sim
