#include "broker/kafka/records/offsets.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/exchange/errors.h"
#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/fetch_payloads.h"
#include "conclave/v1/fetch.pb.h"

namespace conclave::kafka {
namespace {

// The special values of a timestamp in ListOffsets.
constexpr int64_t kLatestTimestamp = -1;
constexpr int64_t kEarliestTimestamp = -2;
constexpr int64_t kGreatestTimestamp = -3;
constexpr int64_t kEarliestLocalTimestamp = -4;
constexpr int64_t kLatestTieredTimestamp = -5;
// Earlier versions do not know OFFSET_NOT_AVAILABLE (KIP-207).
constexpr int16_t kFirstListingWithOffsetNotAvailable = 5;

// Returns the results of a native response one after the other. If the whole request has failed,
// each result has that error.
template <class Response, class Result>
class Results {
 public:
  explicit Results(const absl::StatusOr<Response>& response) : response_(response) {
    if (!response.ok()) *failed_.mutable_error() = ErrorFromStatus(response.status());
  }
  const Result& Next() { return response_.ok() ? response_->partitions(next_++) : failed_; }

 private:
  const absl::StatusOr<Response>& response_;
  Result failed_;
  int next_ = 0;
};

// Returns false, and closes the connection, if the request names too many partitions.
template <class Request>
bool HasAllowedSize(const Request& request, KafkaExchange& exchange) {
  exchange.CloseConnection(CheckPartitionCount(request.topics, &Request::Topic::partitions));
  return exchange.close_reason().ok();
}

v1::OffsetSpec SpecOf(int64_t timestamp) {
  if (timestamp >= 0) return v1::OFFSET_SPEC_TIMESTAMP;
  if (timestamp == kLatestTimestamp) return v1::OFFSET_SPEC_LATEST;
  if (timestamp == kGreatestTimestamp) return v1::OFFSET_SPEC_MAX_TIMESTAMP;
  if (timestamp == kEarliestLocalTimestamp) return v1::OFFSET_SPEC_EARLIEST_LOCAL;
  if (timestamp == kLatestTieredTimestamp) return v1::OFFSET_SPEC_LATEST_TIERED;
  // For the values that have no answer, this checks the partition.
  return v1::OFFSET_SPEC_EARLIEST;
}

// Returns true if the version of the request may use this timestamp.
bool IsKnownTimestamp(int64_t timestamp, int16_t version) {
  return timestamp >= kEarliestTimestamp || (timestamp == kGreatestTimestamp && version >= 7) ||
         (timestamp == kEarliestLocalTimestamp && version >= 8) ||
         (timestamp == kLatestTieredTimestamp && version >= 9);
}

v1::ListOffsetsRequest ToNativeListing(const ListOffsetsRequest& request) {
  v1::ListOffsetsRequest native;
  native.set_read_committed(request.isolation_level == kReadCommitted);
  for (const ListOffsetsRequest::Topic& topic : request.topics) {
    for (const ListOffsetsRequest::Partition& asked : topic.partitions) {
      v1::ListOffsetsPartition& partition = *native.add_partitions();
      partition.set_topic(NativeTopicName(topic.name));
      partition.set_partition(asked.partition_index);
      partition.set_spec(SpecOf(asked.timestamp));
      partition.set_timestamp_ms(asked.timestamp);
      if (asked.current_leader_epoch >= 0) partition.set_leader_epoch(asked.current_leader_epoch);
    }
  }
  return native;
}

ListOffsetsResponse::Partition ToListedOffset(const ListOffsetsRequest::Partition& asked,
                                              const v1::ListOffsetsResult& result,
                                              bool is_named_twice, int16_t version) {
  ListOffsetsResponse::Partition partition;
  partition.partition_index = asked.partition_index;
  partition.error_code = ToKafkaAtLeader(result.error().code());
  if (is_named_twice) partition.error_code = ErrorCode::kInvalidRequest;
  if (!IsKnownTimestamp(asked.timestamp, version)) {
    partition.error_code = ErrorCode::kUnsupportedVersion;
  }
  if (partition.error_code == ErrorCode::kOffsetNotAvailable &&
      version < kFirstListingWithOffsetNotAvailable) {
    partition.error_code = ErrorCode::kLeaderNotAvailable;
  }
  if (partition.error_code != ErrorCode::kNone) return partition;
  partition.offset = result.offset();
  partition.timestamp = result.timestamp_ms();
  if (result.has_offset_leader_epoch()) partition.leader_epoch = result.offset_leader_epoch();
  return partition;
}

}  // namespace

Future<ListOffsetsResponse> HandleListOffsets(ListOffsetsRequest request, KafkaExchange& exchange) {
  ListOffsetsResponse response;
  if (!HasAllowedSize(request, exchange)) co_return response;
  auto listing = exchange.Call(fetch_methods::kListOffsets, ToNativeListing(request),
                               TimeoutOf(request.timeout_ms));
  const auto native = co_await listing;
  std::map<std::pair<std::string_view, int32_t>, int> times_named;
  for (const ListOffsetsRequest::Topic& topic : request.topics) {
    for (const auto& asked : topic.partitions) ++times_named[{topic.name, asked.partition_index}];
  }
  Results<v1::ListOffsetsResponse, v1::ListOffsetsResult> results(native);
  for (const ListOffsetsRequest::Topic& asked_topic : request.topics) {
    ListOffsetsResponse::Topic& topic = response.topics.emplace_back();
    topic.name = asked_topic.name;
    for (const ListOffsetsRequest::Partition& asked : asked_topic.partitions) {
      const bool is_named_twice = times_named[{asked_topic.name, asked.partition_index}] > 1;
      topic.partitions.push_back(
          ToListedOffset(asked, results.Next(), is_named_twice, exchange.version()));
      exchange.Report(topic.partitions.back().error_code);
    }
  }
  co_return response;
}

Future<OffsetForLeaderEpochResponse> HandleOffsetForLeaderEpoch(OffsetForLeaderEpochRequest request,
                                                                KafkaExchange& exchange) {
  OffsetForLeaderEpochResponse response;
  if (!HasAllowedSize(request, exchange)) co_return response;
  v1::OffsetsForLeaderEpochRequest queries;
  for (const auto& topic : request.topics) {
    for (const auto& asked : topic.partitions) {
      v1::EpochQuery& query = *queries.add_partitions();
      query.set_topic(NativeTopicName(topic.topic));
      query.set_partition(asked.partition);
      query.set_leader_epoch(asked.leader_epoch);
      if (asked.current_leader_epoch >= 0)
        query.set_current_leader_epoch(asked.current_leader_epoch);
    }
  }
  const auto native =
      co_await exchange.Call(fetch_methods::kOffsetsForLeaderEpoch, std::move(queries));
  Results<v1::OffsetsForLeaderEpochResponse, v1::EpochEnd> results(native);
  for (const auto& asked_topic : request.topics) {
    auto& topic = response.topics.emplace_back();
    topic.topic = asked_topic.topic;
    for (const auto& asked : asked_topic.partitions) {
      const v1::EpochEnd& end = results.Next();
      auto& partition = topic.partitions.emplace_back();
      partition.partition = asked.partition;
      partition.error_code = exchange.Report(ToKafkaAtLeader(end.error().code()));
      if (partition.error_code != ErrorCode::kNone || asked.leader_epoch < 0) continue;
      // If the log has no such early epoch, Kafka repeats the requested one. After -1, a consumer
      // would reset its position.
      partition.leader_epoch = end.leader_epoch() < 0 ? asked.leader_epoch : end.leader_epoch();
      partition.end_offset = end.end_offset();
    }
  }
  co_return response;
}

Future<DeleteRecordsResponse> HandleDeleteRecords(DeleteRecordsRequest request,
                                                  KafkaExchange& exchange) {
  DeleteRecordsResponse response;
  if (!HasAllowedSize(request, exchange)) co_return response;
  v1::DeleteRecordsRequest deletions;
  deletions.set_timeout_ms(std::max(request.timeout_ms, 0));
  for (const auto& topic : request.topics) {
    for (const auto& asked : topic.partitions) {
      v1::DeleteRecordsPartition& partition = *deletions.add_partitions();
      partition.set_topic(NativeTopicName(topic.name));
      partition.set_partition(asked.partition_index);
      partition.set_before_offset(asked.offset);
    }
  }
  const auto native = co_await exchange.Call(admin_methods::kDeleteRecords, std::move(deletions),
                                             TimeoutOf(request.timeout_ms));
  Results<v1::DeleteRecordsResponse, v1::DeleteRecordsResult> results(native);
  for (const auto& asked_topic : request.topics) {
    auto& topic = response.topics.emplace_back();
    topic.name = asked_topic.name;
    for (const auto& asked : asked_topic.partitions) {
      const v1::DeleteRecordsResult& result = results.Next();
      auto& partition = topic.partitions.emplace_back();
      partition.partition_index = asked.partition_index;
      partition.error_code =
          exchange.Report(asked.offset < -1 ? ErrorCode::kOffsetOutOfRange
                                            : ToKafkaAtLeader(result.error().code()));
      partition.low_watermark =
          partition.error_code == ErrorCode::kNone ? result.log_start_offset() : -1;
    }
  }
  co_return response;
}

}  // namespace conclave::kafka
