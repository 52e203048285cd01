#include "tests/simulation/cluster/kafka/group_ledger.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "common/data/kafka/messages/offset_commit.h"
#include "common/data/kafka/messages/offset_fetch.h"

namespace conclave::cluster_sim {
namespace {

std::vector<kafka::ErrorCode> CommitErrors() {
  using enum kafka::ErrorCode;
  return GroupLedger::CoordinatorErrorsAnd({kUnknownMemberId, kIllegalGeneration,
                                            kRebalanceInProgress, kStaleMemberEpoch,
                                            kRequestTimedOut});
}

}  // namespace

std::vector<kafka::ErrorCode> GroupLedger::CoordinatorErrorsAnd(
    std::vector<kafka::ErrorCode> others) {
  using enum kafka::ErrorCode;
  others.insert(others.end(),
                {kNotCoordinator, kCoordinatorNotAvailable, kCoordinatorLoadInProgress});
  return others;
}

Future<bool> GroupLedger::CommitAndCheck(KafkaClient& client, std::string coordinator,
                                         std::string member, int32_t epoch, Owned owned) {
  if (owned.empty()) co_return true;
  kafka::OffsetCommitRequest request;
  request.group_id = group_;
  request.member_id = member;
  request.generation_id_or_member_epoch = epoch;
  request.topics.emplace_back().name = client.topic();
  for (const auto& [index, number] : owned) {
    request.topics[0].partitions.emplace_back().partition_index = index;
    request.topics[0].partitions.back().committed_offset = number;
  }
  const auto response =
      co_await client.SocketTo(coordinator).Call(9, std::move(request), KafkaClient::kTimeout);
  if (!response) co_return false;
  for (const auto& result : response->topics.at(0).partitions) {
    client.ExpectOneOf("OffsetCommit", result.error_code, CommitErrors());
    if (result.error_code != kafka::ErrorCode::kNone) continue;
    int64_t& greatest = acknowledged_[result.partition_index];
    greatest = std::max(greatest, owned.at(result.partition_index));
    coverage_.Count("Kafka commits acknowledged");
  }
  auto checking = CheckCommitted(client, coordinator);
  co_return co_await checking;
}

Future<bool> GroupLedger::CheckCommitted(KafkaClient& client, std::string coordinator) {
  const Owned at_least = acknowledged_;
  kafka::OffsetFetchRequest request;
  request.group_id = group_;
  request.topics->emplace_back().name = client.topic();
  for (const auto& entry : at_least)
    request.topics->back().partition_indexes.push_back(entry.first);
  const auto response =
      co_await client.SocketTo(coordinator).Call(7, std::move(request), KafkaClient::kTimeout);
  if (!response) co_return false;
  client.ExpectOneOf("OffsetFetch", response->error_code,
                     CoordinatorErrorsAnd(std::vector<kafka::ErrorCode>()));
  if (response->error_code != kafka::ErrorCode::kNone || at_least.empty()) co_return false;
  for (const auto& found : response->topics.at(0).partitions) {
    const int64_t expected = at_least.at(found.partition_index);
    if (found.error_code != kafka::ErrorCode::kNone || found.committed_offset >= expected) continue;
    client.cluster().Break(absl::StrCat("the committed offset of the Kafka group ", group_,
                                        " fell from ", expected, " to ", found.committed_offset));
  }
  co_return true;
}

bool GroupLedger::IsSettled(const std::vector<Owned>& members) const {
  Owned all;
  for (const Owned& owned : members) {
    for (const auto& entry : owned) {
      if (!all.insert(entry).second) return false;
    }
  }
  return std::ssize(all) == partitions_ && all == acknowledged_;
}

}  // namespace conclave::cluster_sim
