#include "broker/kafka/records/fetch.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/exchange/errors.h"
#include "broker/kafka/records/leader_hints.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/data/record/batch_header.h"
#include "common/network/rpc/fetch_payloads.h"

namespace conclave::kafka {
namespace {

constexpr int16_t kFirstFetchWithStorageError = 6;
constexpr int16_t kFirstFetchWithSessions = 7;
// If a response has only an empty batch, kafka-go returns to offset 1. It sends older versions.
constexpr int16_t kFirstFetchWithLoneEmptyBatch = 11;
constexpr int16_t kFirstFetchWithTopicIds = 13;
constexpr int16_t kFirstFetchWithLeaderHints = 16;

// Returns a partition without its number. `Topic` is a topic or a forgotten topic of a request.
template <class Topic>
v1::FetchPartition FetchPartitionOf(const Topic& topic, int16_t version) {
  v1::FetchPartition partition;
  if (version >= kFirstFetchWithTopicIds) {
    partition.set_topic_id(topic.topic_id.ToBytes());
  } else {
    partition.set_topic(NativeTopicName(topic.topic));
  }
  return partition;
}

// In native requests, 0 means the default of a limit, so the smallest value is 1.
v1::FetchSessionRequest ToNativeFetch(const FetchRequest& request, int16_t version) {
  v1::FetchSessionRequest native;
  native.set_incremental(request.session_epoch > 0);
  v1::FetchRequest& fetch = *native.mutable_fetch();
  fetch.set_min_bytes(request.min_bytes);
  fetch.set_max_wait_ms(request.min_bytes > 0 ? std::max(request.max_wait_ms, 1) : 1);
  fetch.set_max_bytes(request.max_bytes);
  fetch.set_read_committed(request.isolation_level == kReadCommitted);
  fetch.set_client_rack(ToValidUtf8(request.rack_id));
  fetch.set_accepts_redirect(true);
  fetch.set_kafka_rules(true);
  for (const FetchRequest::Topic& topic : request.topics) {
    const v1::FetchPartition named = FetchPartitionOf(topic, version);
    for (const FetchRequest::Partition& asked : topic.partitions) {
      v1::FetchPartition& partition = *fetch.add_partitions() = named;
      partition.set_partition(asked.partition);
      partition.set_offset(asked.fetch_offset);
      partition.set_max_bytes(std::max(asked.partition_max_bytes, 1));
      if (asked.current_leader_epoch >= 0) partition.set_leader_epoch(asked.current_leader_epoch);
    }
  }
  for (const FetchRequest::ForgottenTopic& topic : request.forgotten_topics_data) {
    const v1::FetchPartition named = FetchPartitionOf(topic, version);
    for (const int32_t index : topic.partitions) {
      (*native.add_forgotten() = named).set_partition(index);
    }
  }
  return native;
}

// The Java consumer fails on any error that Kafka does not send here.
ErrorCode FetchError(v1::ErrorCode native, int16_t version) {
  const ErrorCode code = ToKafkaAtLeader(native);
  const bool is_unknown_to_client =
      code == ErrorCode::kRequestTimedOut ||
      (code == ErrorCode::kKafkaStorageError && version < kFirstFetchWithStorageError);
  return is_unknown_to_client ? ErrorCode::kNotLeaderOrFollower : code;
}

void AddFetchResult(const v1::FetchPartitionResult& result, Buffer batches, int8_t isolation,
                    KafkaExchange& exchange, FetchResponse& response) {
  const TopicId id = TopicIdOf(result.topic_id());
  std::vector<FetchResponse::Topic>& topics = response.responses;
  if (topics.empty() || topics.back().topic_id != id || topics.back().topic != result.topic()) {
    topics.emplace_back().topic_id = id;
    topics.back().topic = result.topic();
  }
  FetchResponse::Partition& partition = topics.back().partitions.emplace_back();
  partition.partition_index = result.partition();
  for (const v1::AbortedTransaction& aborted : result.aborted_transactions())
    partition.aborted_transactions->push_back({aborted.producer_id(), aborted.first_offset()});
  if (isolation != kReadCommitted) partition.aborted_transactions = std::nullopt;
  if (result.has_preferred_replica()) {
    partition.preferred_read_replica = result.preferred_replica();
  } else if (result.error().code() != v1::NONE) {
    partition.error_code = exchange.Report(FetchError(result.error().code(), exchange.version()));
    partition.high_watermark = -1;
    if (exchange.version() >= kFirstFetchWithLeaderHints) {
      AddLeaderHint(result.error(), exchange, partition, response);
    }
    return;
  }
  partition.high_watermark = result.high_watermark();
  partition.last_stable_offset =
      result.has_last_stable_offset() ? result.last_stable_offset() : result.high_watermark();
  partition.log_start_offset = result.log_start_offset();
  if (batches.size() == kBatchHeaderBytes && exchange.version() < kFirstFetchWithLoneEmptyBatch)
    return;
  partition.records = std::move(batches);
}

absl::Status CheckFetchSize(const FetchRequest& request) {
  absl::Status valid = CheckPartitionCount(request.topics, &FetchRequest::Topic::partitions);
  valid.Update(CheckPartitionCount(request.forgotten_topics_data,
                                   &FetchRequest::ForgottenTopic::partitions));
  return valid;
}

}  // namespace

Future<FetchResponse> HandleFetch(FetchRequest request, KafkaExchange& exchange) {
  FetchResponse response;
  if (absl::Status valid = CheckFetchSize(request); !valid.ok()) {
    exchange.CloseConnection(std::move(valid));
    co_return response;
  }
  FetchSessionManager& fetches = exchange.connection().fetches;
  const int16_t version = exchange.version();
  response.error_code = exchange.Report(fetches.BeginRequest(
      request.session_id, request.session_epoch, version >= kFirstFetchWithTopicIds));
  if (response.error_code != ErrorCode::kNone) co_return response;

  auto fetching = fetches.Fetch(ToNativeFetch(request, version), exchange.context());
  // A long poll must not keep the memory of its request.
  request.topics = std::vector<FetchRequest::Topic>();
  request.forgotten_topics_data = std::vector<FetchRequest::ForgottenTopic>();
  auto result = co_await fetching;
  if (!result.ok()) {
    if (version < kFirstFetchWithSessions || request.session_epoch <= 0) {
      exchange.CloseConnection(result.status());
    }
    response.error_code = exchange.Report(ErrorCode::kFetchSessionIdNotFound);
    co_return response;
  }
  response.throttle_time_ms = exchange.ThrottleMilliseconds(ApiKey::kFetch);
  response.session_id = fetches.session_id();
  for (int i = 0; i < result->message.partitions_size(); ++i) {
    AddFetchResult(result->message.partitions(i),
                   std::move(result->payloads[static_cast<size_t>(i)]), request.isolation_level,
                   exchange, response);
  }
  co_return response;
}

}  // namespace conclave::kafka
