#include "broker/kafka/share/share_fetch.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/exchange/errors.h"
#include "broker/kafka/records/leader_hints.h"
#include "broker/kafka/share/connection_share_session.h"
#include "common/base/buffer/buffer.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/share_methods.h"
#include "common/network/rpc/share_payloads.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::kafka {
namespace {

constexpr size_t kMaxSessionPartitions = 10'000;
// One byte of a request can become one native range, so their number needs a limit.
constexpr int kMaxRangesOfRequest = 200'000;
constexpr int8_t kRecordLimitMode = 1;

// What a request has found out about one partition.
struct ShareOutcome {
  v1::Error acknowledgement;
  v1::ShareDelivery delivery;
  Buffer batches;
};
using ShareOutcomes = std::map<PartitionId, ShareOutcome>;

// Returns false if the batch is malformed. The broker checks the order of the ranges later.
template <class Batch>
bool AddRanges(const Batch& batch, bool may_renew, int& ranges_left,
               v1::ShareAcknowledgements& native) {
  const std::vector<int8_t>& types = batch.acknowledge_types;
  if (types.empty() || batch.first_offset < 0 || batch.last_offset < batch.first_offset)
    return false;
  if (types.size() > 1 && batch.last_offset - batch.first_offset != std::ssize(types) - 1)
    return false;
  for (auto first = types.begin(); first != types.end();) {
    if (*first < 0 ||
        *first > (may_renew ? v1::ACKNOWLEDGE_TYPE_RENEW : v1::ACKNOWLEDGE_TYPE_REJECT) ||
        --ranges_left < 0)
      return false;
    const auto end = std::find_if(first, types.end(), [&](int8_t type) { return type != *first; });
    v1::ShareAcknowledgements::Range& range = *native.add_ranges();
    range.set_type(static_cast<v1::AcknowledgeType>(*first));
    range.mutable_records()->set_first_offset(batch.first_offset + (first - types.begin()));
    range.mutable_records()->set_last_offset(batch.last_offset - (types.end() - end));
    first = end;
  }
  return true;
}

// Translates the acknowledgements of a request. Returns the partition for each id.
template <class Request>
std::vector<PartitionId> AddAcknowledgements(const Request& request,
                                             v1::ShareSessionRequest& native,
                                             ShareOutcomes& outcomes) {
  std::vector<PartitionId> ids;
  int ranges_left = kMaxRangesOfRequest;
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      const PartitionId id{topic.topic_id, PartitionIndex(partition.partition_index)};
      ShareOutcome& outcome = outcomes[id];
      if (partition.acknowledgement_batches.empty()) continue;
      v1::ShareAcknowledgements each;
      if (!std::ranges::all_of(partition.acknowledgement_batches, [&](const auto& batch) {
            return AddRanges(batch, request.is_renew_ack, ranges_left, each);
          })) {
        outcome.acknowledgement = ErrorFromStatus(
            MakeError(v1::INVALID_REQUEST,
                      "the acknowledgements have invalid offsets or types, or there are too many"));
        continue;
      }
      each.set_id(std::ssize(ids));
      each.set_topic_id(id.topic.ToBytes());
      each.set_partition(id.index.value());
      *native.add_acknowledgements() = std::move(each);
      ids.push_back(id);
    }
  }
  return ids;
}

void AddOutcomes(share_methods::SessionResponse& answers,
                 const std::vector<PartitionId>& acknowledged, bool with_deliveries,
                 ShareOutcomes& outcomes) {
  for (const v1::ShareAcknowledgementResult& result : answers.message.results()) {
    if (result.has_error())
      outcomes[acknowledged.at(static_cast<size_t>(result.id()))].acknowledgement = result.error();
  }
  if (!with_deliveries) return;
  auto batches = answers.payloads.begin();
  // A poll gets one delivery from each partition. A later error replaces it, because the locks are
  // lost.
  for (v1::ShareDelivery& delivery : *answers.message.mutable_deliveries()) {
    ShareOutcome& outcome =
        outcomes[{TopicIdOf(delivery.topic_id()), PartitionIndex(delivery.partition())}];
    outcome.delivery = std::move(delivery);
    outcome.batches = std::move(*batches++);
  }
}

// The Java consumer fails on any error that Kafka does not send for a partition.
ErrorCode SharePartitionError(v1::ErrorCode native, bool is_acknowledgement) {
  switch (native) {
    case v1::NONE:
    case v1::UNKNOWN_TOPIC_ID:
    case v1::UNKNOWN_TOPIC_OR_PARTITION:
    case v1::TOPIC_AUTHORIZATION_FAILED:
    case v1::STORAGE_ERROR:
    case v1::CORRUPT_MESSAGE:
      return ToKafka(native);
    case v1::INVALID_RECORD_STATE:
    case v1::INVALID_REQUEST:
    case v1::REQUEST_TIMED_OUT:
      return is_acknowledgement ? ToKafka(native) : ErrorCode::kNotLeaderOrFollower;
    default:
      return ErrorCode::kNotLeaderOrFollower;
  }
}

template <class Partition, class Response>
void SetShareError(const v1::Error& error, bool is_acknowledgement, KafkaExchange& exchange,
                   Partition& partition, Response& response) {
  if (error.code() == v1::NONE) return;
  partition.error_code = exchange.Report(SharePartitionError(error.code(), is_acknowledgement));
  partition.error_message = error.message();
  if (partition.error_code != ErrorCode::kNotLeaderOrFollower) return;
  partition.current_leader = {-1, -1};
  if (error.code() == v1::NOT_LEADER_OR_FOLLOWER)
    AddLeaderHint(error, exchange, partition, response);
}

template <class Response>
void AddSharePartition(const PartitionId& id, ShareOutcome& outcome, KafkaExchange& exchange,
                       Response& response) {
  if (response.responses.empty() || response.responses.back().topic_id != id.topic)
    response.responses.emplace_back().topic_id = id.topic;
  auto& partition = response.responses.back().partitions.emplace_back();
  partition.partition_index = id.index.value();
  SetShareError(outcome.acknowledgement, /*is_acknowledgement=*/true, exchange, partition,
                response);
  if constexpr (requires { partition.records; }) {
    partition.acknowledge_error_code = std::exchange(partition.error_code, ErrorCode::kNone);
    partition.acknowledge_error_message = std::exchange(partition.error_message, std::nullopt);
    SetShareError(outcome.delivery.error(), /*is_acknowledgement=*/false, exchange, partition,
                  response);
    partition.records = std::move(outcome.batches);
    for (const v1::AcquiredRecords& range : outcome.delivery.acquired())
      partition.acquired_records.push_back({range.first_offset(), range.last_offset(),
                                            static_cast<int16_t>(range.delivery_count())});
  }
}

ErrorCode CheckShareRequest(const ShareAcknowledgeRequest& request) {
  return request.share_session_epoch == ConnectionShareSession::kOpeningEpoch
             ? ErrorCode::kInvalidShareSessionEpoch
             : ErrorCode::kNone;
}

ErrorCode CheckShareRequest(const ShareFetchRequest& request) {
  if (request.is_renew_ack &&
      (request.max_bytes | request.min_bytes | request.max_records | request.max_wait_ms) != 0)
    return ErrorCode::kInvalidRequest;
  if (request.share_session_epoch != ConnectionShareSession::kOpeningEpoch) return ErrorCode::kNone;
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      if (!partition.acknowledgement_batches.empty()) return ErrorCode::kInvalidRequest;
    }
  }
  return ErrorCode::kNone;
}

// Returns false if the session gets too many partitions.
bool AddPoll(const ShareFetchRequest& request, std::set<PartitionId>& partitions,
             v1::ShareSessionRequest& native) {
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions)
      partitions.insert({topic.topic_id, PartitionIndex(partition.partition_index)});
  }
  for (const auto& topic : request.forgotten_topics_data) {
    for (const int32_t index : topic.partitions)
      partitions.erase({topic.topic_id, PartitionIndex(index)});
  }
  if (!partitions.empty() && request.max_records > 0 && request.max_bytes > 0 &&
      request.share_session_epoch != ConnectionShareSession::kClosingEpoch) {
    native.set_credit(request.max_records);
    v1::SharePoll& poll = *native.mutable_poll();
    poll.set_max_wait_ms(request.max_wait_ms);
    poll.set_max_bytes(request.max_bytes);
    poll.set_completes_batches(request.share_acquire_mode != kRecordLimitMode);
  }
  return partitions.size() <= kMaxSessionPartitions;
}

template <class Request>
ErrorCode BeginShareRequest(const Request& request, KafkaExchange& exchange,
                            v1::ShareSessionRequest& native) {
  const std::string group = request.group_id.value_or("");
  const std::string member_id = request.member_id.value_or("");
  if (group.empty() || member_id.empty() || ToValidUtf8(group) != group ||
      ToValidUtf8(member_id) != member_id ||
      !CheckPartitionCount(request.topics, &Request::Topic::partitions).ok())
    return ErrorCode::kInvalidRequest;
  // As in Kafka, a denial comes before the errors of the session, after which a client would retry.
  const absl::Status allowed = exchange.connection().access.permissions().Check(
      v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_GROUP, group);
  if (ErrorCodeOf(allowed) == v1::GROUP_AUTHORIZATION_FAILED)
    return ErrorCode::kGroupAuthorizationFailed;
  if (const ErrorCode invalid = CheckShareRequest(request); invalid != ErrorCode::kNone)
    return invalid;
  std::shared_ptr<ConnectionShareSession>& session = exchange.connection().share_session;
  if (session == nullptr)
    session = std::make_shared<ConnectionShareSession>(exchange.environment());
  const ErrorCode result =
      session->BeginRequest(group, member_id, request.share_session_epoch, exchange.context());
  if constexpr (requires { request.max_records; }) {
    if (result == ErrorCode::kNone && !AddPoll(request, session->partitions(), native)) {
      session->Close();
      return ErrorCode::kInvalidRequest;
    }
  }
  // The session has each partition in two sets.
  exchange.connection().share_session_bytes = session->partitions().size() * 128;
  return result;
}

template <class Request>
Future<typename Request::Response> HandleShareRequest(Request request, KafkaExchange& exchange) {
  typename Request::Response response;
  v1::ShareSessionRequest native;
  response.error_code = exchange.Report(BeginShareRequest(request, exchange, native));
  if (response.error_code != ErrorCode::kNone) co_return response;
  ConnectionShareSession& session = *exchange.connection().share_session;
  ShareOutcomes outcomes;
  const std::vector<PartitionId> acknowledged = AddAcknowledgements(request, native, outcomes);
  const bool is_poll = native.has_poll();
  // A long poll must not keep the memory of its request.
  const int32_t epoch = std::exchange(request, {}).share_session_epoch;
  auto answers = co_await session.Call(std::move(native));
  if (!answers.ok()) {
    exchange.SetError(response, answers.status());
    if (IsRetriable(answers.status()) &&
        response.error_code != ErrorCode::kShareSessionLimitReached)
      response.error_code = ErrorCode::kShareSessionNotFound;
    co_return response;
  }
  if (epoch == ConnectionShareSession::kClosingEpoch) session.Close();
  response.throttle_time_ms =
      exchange.ThrottleMilliseconds(is_poll ? ApiKey::kShareFetch : ApiKey::kShareAcknowledge);
  if (!answers->message.deliveries().empty() || !acknowledged.empty()) {
    exchange.connection().share_locks_end =
        exchange.environment().executor.clock().Now() +
        Duration::Milliseconds(answers->message.lock_duration_ms());
  }
  response.acquisition_lock_timeout_ms = answers->message.lock_duration_ms();
  AddOutcomes(*answers, acknowledged, is_poll, outcomes);
  for (auto& [id, outcome] : outcomes) AddSharePartition(id, outcome, exchange, response);
  co_return response;
}

}  // namespace

Future<ShareFetchResponse> HandleShareFetch(ShareFetchRequest request, KafkaExchange& exchange) {
  return HandleShareRequest(std::move(request), exchange);
}

Future<ShareAcknowledgeResponse> HandleShareAcknowledge(ShareAcknowledgeRequest request,
                                                        KafkaExchange& exchange) {
  return HandleShareRequest(std::move(request), exchange);
}

}  // namespace conclave::kafka
