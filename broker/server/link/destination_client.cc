#include "broker/server/link/destination_client.h"

#include <utility>

#include "common/base/error/coroutine_macros.h"
#include "common/base/error/error.h"
#include "common/base/executor/task_host.h"
#include "common/data/feature/release.h"
#include "common/data/link/copy_reports.h"
#include "common/data/metadata/broker.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/data/metadata/topic.h"
#include "common/network/rpc/controller_methods.h"
#include "common/network/rpc/peer_methods.h"
#include "common/network/rpc/replication_methods.h"
#include "conclave/internal/bucket_peer.pb.h"
#include "conclave/v1/link_reports.pb.h"

namespace conclave::broker {

template <class Request, class Response>
Future<absl::StatusOr<Response>> DestinationClient::Call(
    const absl::StatusOr<std::string>& endpoint, const Method<Request, Response>& method,
    Request request, Duration timeout) {
  const typename Future<absl::StatusOr<Response>>::Promise result;
  peers_.Call(
      endpoint, method, std::move(request),
      [result](const auto& response) { result.Set(response); }, timeout);
  return result.future();
}

std::vector<std::string> DestinationClient::ActiveEndpoints() const {
  std::vector<std::string> endpoints;
  for (const auto& [id, broker] : image().brokers()) {
    if (!broker.fenced) endpoints.push_back(broker.endpoint);
  }
  return endpoints;
}

Future<absl::StatusOr<v1::UpdateLinkResponse>> DestinationClient::Update(
    v1::UpdateLinkRequest request) {
  const Future<absl::StatusOr<v1::UpdateLinkResponse>>::Promise result;
  const int items = request.topics_size() + request.resources_size() + request.partitions_size() +
                    request.groups_size();
  // A promotion relies on what the source has just said, so the broker does not send it for long.
  const Duration timeout = Duration::Seconds(request.has_promotion() ? 3 : 10);
  controllers_.Call<v1::UpdateLinkRequest, v1::UpdateLinkResponse>(
      controller_methods::kUpdateLink, std::move(request), Repeatable::kYes,
      peers_.executor().clock().Now() + timeout,
      [result, items](const absl::StatusOr<v1::UpdateLinkResponse>& response) {
        if (!response.ok() || response->results_size() == items) return result.Set(response);
        result.Set(MakeError(v1::UNKNOWN_SERVER_ERROR, "the controller's answer lacks a result"));
      });
  return result.future();
}

Future<link::MirrorReports> DestinationClient::DescribeCopies(uint64_t link,
                                                              link::LogStarts released) {
  v1::DescribeCopiesRequest request;
  request.set_link_id(link);
  for (const auto& [id, offset] : released) {
    v1::DescribeCopiesRequest::LogStart& start = *request.add_log_starts();
    start.set_topic_id(id.topic.ToBytes());
    start.set_partition(id.index.value());
    start.set_offset(offset.value());
  }
  std::vector<Future<absl::StatusOr<v1::DescribeCopiesResponse>>> calls;
  for (const std::string& endpoint : ActiveEndpoints())
    calls.push_back(Call(endpoint, peer_methods::kDescribeCopies, request));
  v1::DescribeCopiesResponse all;
  for (auto& call : calls) all.MergeFrom((co_await call).value_or(v1::DescribeCopiesResponse()));
  link::MirrorReports reports;
  for (const v1::CopyReport& report : all.partitions()) {
    if (IsFromPresentLeader(image(), report)) reports[PartitionIdIn(report)] = report;
  }
  co_return reports;
}

Future<absl::StatusOr<v1::FindQuietTimesResponse>> DestinationClient::FindQuietTimes(
    v1::FindQuietTimesRequest request) {
  // The active broker with the lowest id copies the offsets.
  const std::vector<std::string> endpoints = ActiveEndpoints();
  if (endpoints.empty()) co_return MakeError(v1::NOT_READY, "this cluster has no active broker");
  CO_ASSIGN_OR_RETURN(auto response,
                      co_await Call(endpoints.front(), peer_methods::kFindQuietTimes, request));
  if (response.quiet_ms_size() == request.groups_size()) co_return response;
  co_return MakeError(v1::UNKNOWN_SERVER_ERROR, "the broker's answer lacks a group");
}

Future<absl::StatusOr<v1::CopyOffsetsResponse>> DestinationClient::CopyOffsets(
    v1::CopyOffsetsRequest request) {
  // An older coordinator would take the offsets for those of a consumer group.
  if (request.is_share_group() && image().feature_level() < kShareLevel)
    co_return MakeError(v1::UNSUPPORTED_VERSION,
                        "the feature level of this cluster is too low for share groups. Upgrade "
                        "all nodes, and run 'conclave cluster upgrade'");
  absl::StatusOr<std::string> coordinator =
      peers_.CoordinatorOf(kConsumerOffsetsTopic, request.group());
  // The first request for a group makes a broker create the topic for offsets.
  if (const Broker* self = image().FindBroker(self_); !coordinator.ok() && self != nullptr)
    coordinator = self->endpoint;
  CO_ASSIGN_OR_RETURN(auto response,
                      co_await Call(coordinator, peer_methods::kCopyOffsets, request));
  if (response.offsets_size() == request.offsets_size()) co_return response;
  co_return MakeError(v1::UNKNOWN_SERVER_ERROR, "the coordinator's answer lacks an offset");
}

Future<absl::StatusOr<link::LocalGroups>> DestinationClient::ListGroups(std::set<TopicId> topics) {
  link::LocalGroups groups;
  std::set<int32_t> listed;
  for (const std::string& endpoint : ActiveEndpoints()) {
    CO_ASSIGN_OR_RETURN(const auto response,
                        co_await Call(endpoint, replication_methods::kListGroupPositions,
                                      v1::ListGroupPositionsRequest()));
    listed.insert(response.partitions().begin(), response.partitions().end());
    for (const auto& topic : response.topics()) {
      const TopicId id = TopicId::FromBytes(topic.topic_id()).value_or(TopicId());
      if (!topics.contains(id)) continue;
      for (const auto& group : topic.groups()) {
        groups[group.group()].is_share_group = group.is_share_group();
        for (const auto& position : group.positions())
          groups[group.group()].partitions.insert({id, PartitionIndex(position.partition())});
      }
    }
  }
  const Topic* offsets = image().FindTopic(kConsumerOffsetsTopic);
  if (offsets != nullptr && listed.size() < offsets->partitions.size())
    co_return MakeError(v1::NOT_READY, "some groups have no coordinator in this cluster");
  co_return groups;
}

Future<absl::Status> DestinationClient::UpdatePartition(uint64_t link,
                                                        v1::UpdateLinkRequest::Partition change) {
  waiting_.push_back({link, std::move(change), {}});
  Future<absl::Status> result = waiting_.back().result.future();
  if (!sending_ || sending_->is_ready()) sending_.emplace(SendPartitions());
  return result;
}

Future<bool> DestinationClient::SendPartitions() {
  constexpr size_t kMaxRequestBytes = 256 << 10;
  while (!waiting_.empty()) {
    co_await Delay(peers_.executor(), Duration::Milliseconds(5));
    v1::UpdateLinkRequest request;
    request.set_link_id(waiting_.front().link);
    std::vector<Future<absl::Status>::Promise> results;
    for (size_t bytes = 0; !waiting_.empty() && waiting_.front().link == request.link_id() &&
                           bytes < kMaxRequestBytes;
         waiting_.pop_front()) {
      bytes += (*request.add_partitions() = std::move(waiting_.front().change)).ByteSizeLong();
      results.push_back(waiting_.front().result);
    }
    const auto response = co_await Update(std::move(request));
    for (int index = 0; const auto& result : results)
      result.Set(response.ok() ? StatusFromError(response->results(index++)) : response.status());
  }
  co_return true;
}

Future<std::optional<v1::LinkLogin>> DestinationClient::FindLogin(uint64_t id) {
  v1::GetLinkLoginRequest request;
  request.set_login_id(id);
  for (const std::string& endpoint : ActiveEndpoints()) {
    const auto response = co_await Call(endpoint, peer_methods::kGetLinkLogin, request);
    if (response.ok()) co_return response->login();
  }
  co_return std::nullopt;
}

Future<absl::StatusOr<v1::VerifyLinkResponse>> DestinationClient::Verify(
    PartitionId id, v1::VerifyLinkRequest request) {
  CO_ASSIGN_OR_RETURN(const auto response,
                      co_await Call(peers_.LeaderOf(id), peer_methods::kCompareCopy, request,
                                    Duration::Seconds(25)));
  if (response.has_result()) co_return response.result();
  co_return MakeError(v1::NOT_READY, request.topic(), "-", request.partition(),
                      " is getting another leader; try again");
}

Future<bool> DestinationClient::AwaitMetadata(std::function<bool(const MetadataImage&)> condition) {
  for (int i = 0; i < 250 && !condition(image()); ++i)
    co_await Delay(peers_.executor(), Duration::Milliseconds(20));
  co_return condition(image());
}

}  // namespace conclave::broker
