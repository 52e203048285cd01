#include "broker/server/fetch/fetch_service.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "broker/server/services/partition_lookup.h"
#include "broker/server/services/request_limits.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/security/access/console_client_id.h"

namespace conclave::broker {

using fetch_methods::FetchResponse;

FetchService::FetchService(ReplicaManager& replicas, BucketService& bucket, Executor& executor,
                           std::shared_ptr<ReadMemoryLimiter> budget)
    : replicas_(replicas),
      bucket_(bucket),
      executor_(executor),
      budget_(std::move(budget)),
      selector_(replicas) {}

FetchContext FetchService::ContextOf(const RequestContext& caller) {
  return {.find_leader = [&replicas = replicas_, guard = caller.guard](
                             const PartitionName& name,
                             std::optional<int32_t> epoch) -> absl::StatusOr<const Replica*> {
            ASSIGN_OR_RETURN(const Replica* const leader, FindLeader(replicas, name, *guard));
            RETURN_IF_ERROR(CheckEpoch(*leader, epoch));
            return leader;
          },
          .partitions = replicas_.partitions(),
          .reads = replicas_.reads(),
          .budget = *budget_,
          .executor = executor_,
          .find_source =
              [this, guard = caller.guard, listener = caller.listener](
                  const v1::FetchPartition& asked, const FetchMode& mode) {
                return selector_.Select(asked, mode, listener, *guard);
              },
          .count_sent = std::bind_front(&ReplicaSelector::CountSent, &selector_),
          .counts_as_consumed = caller.client_id != security::kConsoleClientId,
          .bucket = &bucket_,
          .bucket_id = [this] { return replicas_.image().bucket().record().id(); }};
}

template <class Request, class... Arguments>
void FetchService::Start(Requests<Request>& requests, FetchContext context,
                         Arguments&&... arguments) {
  const uint64_t number = ++last_number_;
  Running<Request>& running = requests.try_emplace(number, std::move(context)).first->second;
  running.request.emplace(running.context, std::forward<Arguments>(arguments)...,
                          [&requests, number] { requests.erase(number); });
  running.request->Start();
}

v1::OffsetsForLeaderEpochResponse FetchService::OffsetsForLeaderEpoch(
    const FetchContext& context, const v1::OffsetsForLeaderEpochRequest& request) {
  v1::OffsetsForLeaderEpochResponse response;
  for (const v1::EpochQuery& asked : request.partitions()) {
    v1::EpochEnd& result = *response.add_partitions();
    result.set_topic(asked.topic());
    result.set_topic_id(asked.topic_id());
    result.set_partition(asked.partition());
    result.set_leader_epoch(-1);
    result.set_end_offset(-1);
    const auto leader = context.find_leader({asked.topic(), asked.topic_id(), asked.partition()},
                                            asked.has_current_leader_epoch()
                                                ? std::optional(asked.current_leader_epoch())
                                                : std::nullopt);
    if (!leader.ok()) {
      *result.mutable_error() = ErrorFromStatus(leader.status());
      continue;
    }
    const log::EpochEnd end = (*leader)->reader().EndOfEpoch(LeaderEpoch(asked.leader_epoch()));
    result.set_leader_epoch(end.epoch.value());
    result.set_end_offset(end.end.value());
  }
  return response;
}

void FetchService::AddMethods(MethodTable& table) {
  Executor& executor = executor_;
  table.Unary(
      fetch_methods::kFetchWithPayloads, executor,
      [this](v1::FetchRequest request, RequestContext caller, Responder<FetchResponse> respond) {
        if (absl::Status valid = CheckFetchRequest(request); !valid.ok()) return respond(valid);
        size_t& first_partition = turns_.FirstPartition(caller.peer, request);
        Start(fetches_, ContextOf(caller), std::move(request), caller, first_partition,
              std::move(respond));
      });
  table.Stream<v1::FetchRequest, FetchResponse>(
      fetch_methods::kFetchStreamWithPayloads, executor,
      [this](std::unique_ptr<FetchStream::Stream> stream) {
        Start(streams_, ContextOf(stream->context()), std::move(stream));
      });
  table.Stream<v1::FetchSessionRequest, FetchResponse>(
      fetch_methods::kFetchSessionWithPayloads, executor,
      [this, budget = table.gate().session_memory()](std::unique_ptr<FetchSession::Stream> stream) {
        Start(sessions_, ContextOf(stream->context()), std::move(stream), budget);
      });
  table.Unary(
      fetch_methods::kListOffsets, executor,
      [this](v1::ListOffsetsRequest request, RequestContext caller,
             Responder<v1::ListOffsetsResponse> respond) {
        if (request.partitions_size() > kMostPartitionsPerRequest) {
          return respond(MakeError(v1::INVALID_REQUEST, "a request for offsets can name at most ",
                                   kMostPartitionsPerRequest, " partitions"));
        }
        Start(listings_, ContextOf(caller), std::move(request), caller, std::move(respond));
      });
  table.Unary(fetch_methods::kOffsetsForLeaderEpoch, executor,
              [this](const v1::OffsetsForLeaderEpochRequest& request, const RequestContext& caller,
                     Responder<v1::OffsetsForLeaderEpochResponse> respond) {
                respond(OffsetsForLeaderEpoch(ContextOf(caller), request));
              });
}

}  // namespace conclave::broker
