#include "broker/link/source/source_fetch.h"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>

#include "absl/status/status.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/task_host.h"

namespace conclave::link {
namespace {

absl::StatusOr<FetchedRecords> RecordsIn(const kafka::FetchResponse::Partition& partition) {
  RETURN_IF_ERROR(SourceError(partition.error_code, "fetch records", "Read on the topic"));
  FetchedRecords fetched{{Offset(partition.log_start_offset), Offset(partition.last_stable_offset),
                          Offset(partition.high_watermark)},
                         partition.records,
                         {}};
  RETURN_IF_ERROR(fetched.bounds.Check());
  if (!partition.aborted_transactions) return fetched;
  for (const auto& each : *partition.aborted_transactions)
    fetched.aborted.emplace(each.first_offset, each.producer_id);
  return fetched;
}

}  // namespace

kafka::FetchRequest FetchRequestFor(const std::vector<SourceFetchTarget>& wanted, int32_t max_bytes,
                                    Duration max_wait) {
  kafka::FetchRequest request;
  request.max_wait_ms = static_cast<int32_t>(max_wait.milliseconds());
  request.min_bytes = 1;
  request.max_bytes = max_bytes;
  request.isolation_level = 1;
  for (const SourceFetchTarget& each : wanted) {
    if (request.topics.empty() || request.topics.back().topic != each.leader.topic)
      request.topics.push_back({each.leader.topic, each.leader.topic_id, {}});
    auto& partition = request.topics.back().partitions.emplace_back();
    partition.partition = each.leader.partition;
    partition.current_leader_epoch = each.leader.epoch;
    partition.fetch_offset = each.offset.value();
    partition.partition_max_bytes = each.max_bytes;
  }
  return request;
}

int16_t MaxVersionOf(const kafka::FetchRequest& request) {
  return std::ranges::any_of(request.topics,
                             [](const auto& topic) { return topic.topic_id.IsNone(); })
             ? 12
             : 13;
}

Duration ThrottleTimeOf(const absl::StatusOr<kafka::FetchResponse>& response) {
  return Duration::Milliseconds(response.ok() ? std::clamp(response->throttle_time_ms, 0, 60'000)
                                              : 0);
}

std::vector<std::optional<absl::StatusOr<FetchedRecords>>> SplitFetchResponse(
    const std::vector<SourceFetchTarget>& wanted,
    const absl::StatusOr<kafka::FetchResponse>& response) {
  const absl::Status failure =
      response.ok() ? SourceError(response->error_code, "fetch records", "Read on the topic")
                    : response.status();
  std::vector<std::optional<absl::StatusOr<FetchedRecords>>> results(wanted.size());
  if (!failure.ok()) {
    for (auto& result : results) result.emplace(failure);
    return results;
  }
  // A response has either the names or the ids of the topics.
  std::map<std::tuple<int32_t, TopicId, std::string_view>, const kafka::FetchResponse::Partition*>
      answers;
  for (const auto& topic : response->responses) {
    for (const auto& partition : topic.partitions)
      answers[{partition.partition_index, topic.topic_id, topic.topic}] = &partition;
  }
  for (size_t i = 0; i < wanted.size(); ++i) {
    const SourceLeader& leader = wanted[i].leader;
    auto found = answers.find({leader.partition, leader.topic_id, ""});
    if (found == answers.end()) found = answers.find({leader.partition, TopicId(), leader.topic});
    if (found != answers.end()) {
      results[i].emplace(RecordsIn(*found->second));
    } else if (response->throttle_time_ms <= 0) {
      results[i].emplace(InvalidAnswer("the partition is missing"));
    }
  }
  return results;
}

Future<absl::StatusOr<FetchedRecords>> FetchOnce(SourceClient& source, SourceFetchTarget wanted) {
  const kafka::FetchRequest request =
      FetchRequestFor({wanted}, wanted.max_bytes, Duration::Milliseconds(200));
  for (int attempt = 0; attempt < 3; ++attempt) {
    const auto response = co_await source.Call(wanted.leader.endpoint, request, kMinFetchVersion,
                                               MaxVersionOf(request));
    if (auto result = SplitFetchResponse({wanted}, response)[0]) co_return *std::move(result);
    co_await Delay(source.executor(), ThrottleTimeOf(response));
  }
  co_return MakeError(v1::NOT_READY,
                      "the source throttles the link; raise the quota of the link's user there");
}

}  // namespace conclave::link
