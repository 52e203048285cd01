#include "broker/kafka/records/produce.h"

#include <string>
#include <utility>
#include <vector>

#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/records/leader_hints.h"
#include "broker/kafka/records/new_partitions.h"
#include "broker/kafka/transaction/producer_apis.h"
#include "broker/kafka/transaction/transaction_errors.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"
#include "common/network/rpc/produce_payloads.h"

namespace conclave::kafka {
namespace {

// Earlier versions do not know KAFKA_STORAGE_ERROR.
constexpr int16_t kFirstProduceWithStorageError = 4;
constexpr int16_t kFirstProduceWithTopicIds = 13;
// Further errors have no text, so that a small request cannot cause a huge response.
constexpr size_t kMaxErrorMessages = 100;
// No topic has a longer name.
constexpr size_t kMaxKeyBytes = 255;
constexpr Duration kEarlierRequestsInterval = Duration::Milliseconds(10);

v1::Acks NativeAcks(int16_t acks) {
  if (acks == -1) return v1::ACKS_ALL;
  if (acks == 1) return v1::ACKS_LEADER;
  return v1::ACKS_NONE;
}

// The broker keeps recent batches in memory, and a slice keeps its whole frame there. So a batch
// that is only a small part of its frame is copied.
Buffer DetachedBatch(Buffer batch, size_t frame_bytes) {
  return batch.size() * 4 >= frame_bytes ? std::move(batch) : Buffer(batch.ToString());
}

// Moves the batches out of `request`.
produce_methods::ProduceRequest ToNativeProduce(ProduceRequest& request,
                                                const KafkaExchange& exchange) {
  produce_methods::ProduceRequest native;
  native.message.set_acks(NativeAcks(request.acks));
  native.message.set_timeout_ms(request.timeout_ms);
  if (request.transactional_id) {
    native.message.set_transactional_id(ToValidUtf8(*request.transactional_id));
    native.message.set_partitions_are_added(!HasNewEpochs(ApiKey::kProduce, exchange.version()));
  }
  for (ProduceRequest::Topic& topic : request.topic_data) {
    const bool has_id = exchange.version() >= kFirstProduceWithTopicIds;
    const std::string key = has_id ? topic.topic_id.ToBytes() : NativeTopicName(topic.name);
    for (ProduceRequest::Partition& partition : topic.partition_data) {
      v1::ProducePartition& added = *native.message.add_partitions();
      *(has_id ? added.mutable_topic_id() : added.mutable_topic()) = key;
      added.set_partition(partition.index);
      native.payloads.push_back(
          DetachedBatch(std::exchange(partition.records, {}), exchange.request_bytes()));
    }
  }
  return native;
}

// Reports the batches of idempotent producers, and marks those that must not overtake an earlier
// one. Returns the reported batches with their indexes.
std::vector<std::pair<int, ProducerSequenceGuard::Batch>> ProtectOrder(
    produce_methods::ProduceRequest& request, ProducerSequenceGuard& firsts, MonotonicTime now) {
  std::vector<std::pair<int, ProducerSequenceGuard::Batch>> batches;
  for (int i = 0; i < request.message.partitions_size(); ++i) {
    const auto header = ParseBatchHeader(request.payloads[static_cast<size_t>(i)], 0);
    if (!header || !header->has_producer()) continue;
    v1::ProducePartition& partition = *request.message.mutable_partitions(i);
    const size_t topic = std::hash<std::string>()(partition.topic().empty() ? partition.topic_id()
                                                                            : partition.topic());
    const ProducerSequenceGuard::Batch batch{
        {topic, partition.partition(), header->producer_id, header->producer_epoch},
        header->base_sequence};
    partition.set_strict_first_sequence(firsts.Sent(batch, now));
    batches.emplace_back(i, batch);
  }
  return batches;
}

ErrorCode ProduceError(const v1::ProducePartitionResult& result, int16_t version) {
  const v1::ErrorCode native = result.error().code();
  // Only ProducerSequenceGuard causes this error: an earlier batch is missing.
  if (native == v1::UNKNOWN_PRODUCER_ID) return ErrorCode::kOutOfOrderSequenceNumber;
  // Clients repeat a batch after CORRUPT_MESSAGE. That helps only if the network has damaged it.
  if (native == v1::CORRUPT_MESSAGE && result.error().cause() != v1::Error::CRC_MISMATCH) {
    return ErrorCode::kInvalidRecord;
  }
  const ErrorCode code = TransactionErrorOf(native, ApiKey::kProduce, version);
  if (code == ErrorCode::kKafkaStorageError && version < kFirstProduceWithStorageError) {
    return ErrorCode::kNotLeaderOrFollower;
  }
  return code;
}

// Returns the log start offset for the response, or -1 if a transactional producer gets an error.
// The client library franz-go ignores the error if the log starts after the last record that it has
// sent. It would then continue with a new producer epoch, and commit only a part of a transaction.
int64_t ReportedLogStart(const v1::ProducePartitionResult& result, bool is_transactional) {
  const v1::ErrorCode error = result.error().code();
  if (error == v1::NONE) return result.log_start_offset();
  const bool is_known = result.log_start_offset() > 0 || error == v1::OUT_OF_ORDER_SEQUENCE_NUMBER;
  return is_known && !is_transactional ? result.log_start_offset() : -1;
}

void FillProducePartition(const v1::ProducePartitionResult& result, KafkaExchange& exchange,
                          ProduceResponse::Partition& partition) {
  partition.base_offset = result.base_offset();
  if (result.has_log_append_time_ms()) partition.log_append_time_ms = result.log_append_time_ms();
  if (result.error().code() == v1::NONE) return;
  partition.error_code = exchange.Report(ProduceError(result, exchange.version()));
  partition.error_message = result.error().message();
  for (const v1::RefusedRecords& refused : result.refused_records()) {
    for (const int32_t index : refused.indexes()) {
      const bool has_message = partition.record_errors.size() < kMaxErrorMessages;
      partition.record_errors.push_back(
          {index, has_message ? std::optional(refused.error().message()) : std::nullopt});
    }
  }
}

ProduceResponse ToProduceResponse(const ProduceRequest& request,
                                  const absl::StatusOr<v1::ProduceResponse>& native,
                                  KafkaExchange& exchange) {
  v1::ProducePartitionResult failed;
  failed.set_base_offset(-1);
  if (!native.ok()) *failed.mutable_error() = ErrorFromStatus(native.status());
  ProduceResponse response;
  int next = 0;
  size_t messages = 0;
  for (const ProduceRequest::Topic& asked : request.topic_data) {
    ProduceResponse::Topic& topic = response.responses.emplace_back();
    topic.name = asked.name;
    topic.topic_id = asked.topic_id;
    for (const ProduceRequest::Partition& sent : asked.partition_data) {
      const v1::ProducePartitionResult& result = native.ok() ? native->partitions(next++) : failed;
      ProduceResponse::Partition& partition = topic.partition_responses.emplace_back();
      partition.log_start_offset = ReportedLogStart(result, request.transactional_id.has_value());
      partition.index = sent.index;
      FillProducePartition(result, exchange, partition);
      AddLeaderHint(result.error(), exchange, partition, response);
      if (partition.error_message && ++messages > kMaxErrorMessages)
        partition.error_message.reset();
    }
  }
  return response;
}

// Calls `visit` with the key and the result of each partition that has an error.
template <class Visit>
void ForEachFailure(ProduceResponse& response, Visit visit) {
  for (ProduceResponse::Topic& topic : response.responses) {
    for (ProduceResponse::Partition& partition : topic.partition_responses) {
      if (partition.error_code == ErrorCode::kNone) continue;
      visit(ProduceErrorTracker::Key(
                topic.name.empty() ? topic.topic_id.ToBytes() : topic.name.substr(0, kMaxKeyBytes),
                partition.index),
            partition);
    }
  }
}

// Returns true if clients send the batch again by themselves.
bool IsPassing(ErrorCode code) {
  using enum ErrorCode;
  return code == kNotLeaderOrFollower || code == kRequestTimedOut || code == kNotEnoughReplicas ||
         code == kNotEnoughReplicasAfterAppend || code == kKafkaStorageError ||
         code == kUnknownTopicOrPartition || code == kUnknownTopicId || code == kCorruptMessage ||
         code == kConcurrentTransactions;
}

// Ends the request with this number in the connection's ProduceErrorTracker.
Future<bool> HideFalseGaps(uint64_t number, ProduceResponse& response, KafkaExchange& exchange) {
  ProduceErrorTracker& refused = exchange.connection().refused_batches;
  const Clock& clock = exchange.environment().executor.clock();
  bool has_gap = false;
  ForEachFailure(response, [&](ProduceErrorTracker::Key key, const auto& partition) {
    if (IsPassing(partition.error_code)) refused.Add(std::move(key), clock.Now());
    has_gap = has_gap || partition.error_code == ErrorCode::kOutOfOrderSequenceNumber;
  });
  refused.End(number);
  if (!has_gap) co_return true;
  // The response has to wait for those of the earlier requests in any case.
  while (refused.HasEarlier(number)) co_await exchange.Pause(kEarlierRequestsInterval);
  ForEachFailure(response, [&](const ProduceErrorTracker::Key& key, auto& partition) {
    if (partition.error_code == ErrorCode::kOutOfOrderSequenceNumber &&
        refused.ExplainsGap(key, clock.Now()))
      partition.error_code = ErrorCode::kNotLeaderOrFollower;
  });
  co_return true;
}

void CloseAfterSilentFailure(const ProduceResponse& response, KafkaExchange& exchange) {
  exchange.SuppressResponse();
  for (const ProduceResponse::Topic& topic : response.responses) {
    for (const ProduceResponse::Partition& partition : topic.partition_responses) {
      if (partition.error_code == ErrorCode::kNone) continue;
      return exchange.CloseConnection(absl::AbortedError("records with acks=0 were not stored: " +
                                                         partition.error_message.value_or("")));
    }
  }
}

}  // namespace

Future<ProduceResponse> HandleProduce(ProduceRequest request, KafkaExchange& exchange) {
  if (absl::Status valid =
          CheckPartitionCount(request.topic_data, &ProduceRequest::Topic::partition_data);
      !valid.ok()) {
    exchange.CloseConnection(std::move(valid));
    co_return ProduceResponse();
  }
  produce_methods::ProduceRequest native = ToNativeProduce(request, exchange);
  if (request.acks < -1 || request.acks > 1) {
    const absl::Status invalid = MakeError(v1::INVALID_REQUIRED_ACKS, "acks must be 0, 1 or -1");
    co_return ToProduceResponse(request, invalid, exchange);
  }
  co_await AwaitNewPartitions(native.message, exchange);
  const Clock& clock = exchange.environment().executor.clock();
  ProducerSequenceGuard& first_batches = exchange.connection().first_batches;
  const auto batches = ProtectOrder(native, first_batches, clock.Now());
  const uint64_t number = exchange.connection().refused_batches.Begin();

  const auto result =
      co_await exchange.Call(produce_methods::kProduceWithPayloads, std::move(native));
  for (const auto& [index, batch] : batches) {
    first_batches.Answered(batch, result.ok() && !result->partitions(index).has_error(),
                           clock.Now());
  }
  ProduceResponse response = ToProduceResponse(request, result, exchange);
  co_await HideFalseGaps(number, response, exchange);
  response.throttle_time_ms = exchange.ThrottleMilliseconds(ApiKey::kProduce);
  if (request.acks == 0) CloseAfterSilentFailure(response, exchange);
  co_return response;
}

Future<InitProducerIdResponse> HandleInitProducerId(InitProducerIdRequest request,
                                                    KafkaExchange& exchange) {
  InitProducerIdResponse response;
  response.producer_epoch = -1;
  if ((request.producer_id < 0) != (request.producer_epoch < 0)) {
    response.error_code = exchange.Report(ErrorCode::kInvalidRequest);
    co_return response;
  }
  if (request.transactional_id) {
    auto transactional = HandleInitTransactions(std::move(request), exchange);
    response = co_await transactional;
    co_return response;
  }
  // Like Kafka, the broker ignores the previous id of a producer without transactions.
  v1::InitProducerIdRequest native;
  const auto result = co_await exchange.Call(produce_methods::kInitProducerId, std::move(native));
  if (!result.ok()) {
    response.error_code = IsRetriable(result.status())
                              ? exchange.Report(ErrorCode::kCoordinatorLoadInProgress)
                              : exchange.Report(result.status());
    co_return response;
  }
  response.producer_id = result->producer_id();
  response.producer_epoch = static_cast<int16_t>(result->producer_epoch());
  co_return response;
}

}  // namespace conclave::kafka
