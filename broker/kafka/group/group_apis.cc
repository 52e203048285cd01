#include "broker/kafka/group/group_apis.h"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/group/call_each.h"
#include "broker/kafka/group/find_coordinator.h"
#include "broker/kafka/group/group_admin_translation.h"
#include "broker/kafka/group/membership_translation.h"
#include "broker/kafka/group/offset_translation.h"
#include "broker/kafka/group/share_translation.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/share_methods.h"

namespace conclave::kafka {
namespace {

// JoinGroup and SyncGroup wait for the rebalance timeout of other members, which can be this long.
// The coordinator limits the time of all other calls by itself.
constexpr Duration kLongestGroupCall = Duration::Milliseconds(std::numeric_limits<int32_t>::max());

// Calls `visit` for a message and for all groups, members, topics and partitions in it.
template <class Part, class Visit>
void ForEachPart(const Part& part, const Visit& visit) {
  visit(part);
  const auto descend = [&](const auto& list) {
    if constexpr (requires { list.has_value(); }) {
      if (!list) return;
      for (const auto& item : *list) ForEachPart(item, visit);
    } else {
      for (const auto& item : list) ForEachPart(item, visit);
    }
  };
  if constexpr (requires { part.groups; }) descend(part.groups);
  if constexpr (requires { part.group_ids; }) descend(part.group_ids);
  if constexpr (requires { part.groups_names; }) descend(part.groups_names);
  if constexpr (requires { part.results; }) descend(part.results);
  if constexpr (requires { part.responses; }) descend(part.responses);
  if constexpr (requires { part.members; }) descend(part.members);
  if constexpr (requires { part.topics; }) descend(part.topics);
  if constexpr (requires { part.partitions; }) descend(part.partitions);
  if constexpr (requires { part.partition_indexes; }) descend(part.partition_indexes);
}

// Closes the connection and returns false if the request has too many items.
template <class Request>
bool AcceptSize(const Request& request, KafkaExchange& exchange) {
  size_t items = 0;
  ForEachPart(request, [&](const auto&) { ++items; });
  const absl::Status size = CheckItemCount(items);
  if (!size.ok()) exchange.CloseConnection(size);
  return size.ok();
}

template <class Response>
Response WithErrorsReported(Response response, KafkaExchange& exchange) {
  ForEachPart(response, [&](const auto& part) {
    if constexpr (requires { part.error_code; }) exchange.Report(part.error_code);
  });
  return response;
}

template <class Group>
void AddAuthorizedOperations(std::vector<Group>& groups, KafkaExchange& exchange) {
  for (Group& group : groups) {
    if (group.error_code != ErrorCode::kNone) continue;
    group.authorized_operations =
        exchange.connection().access.AuthorizedOperations(v1::RESOURCE_TYPE_GROUP, group.group_id);
  }
}

// Serves an API with one call of a native method.
template <class Request, const auto& kMethod>
Future<typename Request::Response> HandleWithOneCall(Request request, KafkaExchange& exchange) {
  if (!AcceptSize(request, exchange)) co_return typename Request::Response();
  auto call = exchange.Call(kMethod, ToNative(request, exchange.version()), kLongestGroupCall);
  const auto result = co_await call;
  auto response = ToKafka(request, exchange.version(), result);
  if constexpr (requires { request.include_authorized_operations; }) {
    if (request.include_authorized_operations) AddAuthorizedOperations(response.groups, exchange);
  }
  co_return WithErrorsReported(std::move(response), exchange);
}

// Serves an API with one call of a native method for each group.
template <class Request, const auto& kMethod>
Future<typename Request::Response> HandleEachGroup(Request request, KafkaExchange& exchange) {
  if (!AcceptSize(request, exchange)) co_return typename Request::Response();
  auto calls = CallEach(exchange, kMethod, ToNative(request, exchange.version()));
  const auto results = co_await calls;
  co_return WithErrorsReported(ToKafka(request, exchange.version(), results), exchange);
}

// Serves an API whose translation can refuse the request.
template <class Request, const auto& kMethod>
Future<typename Request::Response> HandleGroupHeartbeat(Request request, KafkaExchange& exchange) {
  auto heartbeat = ToNative(request, exchange.version());
  if (!heartbeat.ok())
    co_return WithErrorsReported(ToKafka(request, exchange.version(), heartbeat.status()),
                                 exchange);
  auto call = exchange.Call(kMethod, *std::move(heartbeat));
  const auto result = co_await call;
  co_return WithErrorsReported(ToKafka(request, exchange.version(), result), exchange);
}

}  // namespace

void AddGroupApis(ApiTable& apis) {
  namespace native = group_methods;
  apis.Add(&HandleFindCoordinator);
  apis.Add(&HandleWithOneCall<JoinGroupRequest, native::kJoinGroup>);
  apis.Add(&HandleWithOneCall<SyncGroupRequest, native::kSyncGroup>);
  apis.Add(&HandleWithOneCall<HeartbeatRequest, native::kClassicHeartbeat>);
  apis.Add(&HandleWithOneCall<LeaveGroupRequest, native::kLeaveGroup>);
  apis.Add(&HandleGroupHeartbeat<ConsumerGroupHeartbeatRequest, native::kConsumerHeartbeat>);

  apis.Add(&HandleWithOneCall<OffsetCommitRequest, native::kCommitOffsets>,
           ApiTable::Order::kPipelined);
  apis.Add(&HandleEachGroup<OffsetFetchRequest, native::kFetchOffsets>);
  apis.Add(&HandleWithOneCall<OffsetDeleteRequest, native::kDeleteOffsets>);

  apis.Add(&HandleWithOneCall<ListGroupsRequest, native::kListGroups>);
  apis.Add(&HandleWithOneCall<DescribeGroupsRequest, native::kDescribeGroups>);
  apis.Add(&HandleWithOneCall<ConsumerGroupDescribeRequest, native::kDescribeGroups>);
  apis.Add(&HandleEachGroup<DeleteGroupsRequest, native::kDeleteGroup>);

  apis.Add(&HandleGroupHeartbeat<ShareGroupHeartbeatRequest, share_methods::kShareHeartbeat>);
  apis.Add(&HandleWithOneCall<ShareGroupDescribeRequest, native::kDescribeGroups>);
  apis.Add(
      &HandleEachGroup<DescribeShareGroupOffsetsRequest, share_methods::kDescribeShareOffsets>);
  apis.Add(&HandleWithOneCall<AlterShareGroupOffsetsRequest, share_methods::kResetShareOffsets>);
  apis.Add(&HandleWithOneCall<DeleteShareGroupOffsetsRequest, share_methods::kDeleteShareOffsets>);
}

}  // namespace conclave::kafka
