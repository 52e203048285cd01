#include "tests/simulation/cluster/kafka/kafka_producer.h"

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/data/kafka/messages/init_producer_id.h"
#include "common/data/record/batch_builder.h"

namespace conclave::cluster_sim {
namespace {

constexpr size_t kMaxBatchesInFlight = 5;

std::vector<kafka::ErrorCode> RetriableProduceErrors(bool is_after_failure) {
  using enum kafka::ErrorCode;
  std::vector errors = {kNotLeaderOrFollower, kUnknownTopicOrPartition,      kRequestTimedOut,
                        kNotEnoughReplicas,   kNotEnoughReplicasAfterAppend, kKafkaStorageError};
  // The leader's clock may be hours behind. Kafka refuses the records then, too.
  errors.push_back(kInvalidTimestamp);
  if (is_after_failure) errors.push_back(kOutOfOrderSequenceNumber);
  return errors;
}

}  // namespace

KafkaProducer::KafkaProducer(KafkaClient& client, Recorder& recorder, Coverage& coverage,
                             int32_t partition)
    : client_(client),
      recorder_(recorder),
      coverage_(coverage),
      partition_(partition),
      running_(Run()) {}

Future<bool> KafkaProducer::Run() {
  int64_t producer_id = -1;
  while (producer_id < 0) {
    co_await client_.RefreshMetadata();
    const std::string leader = client_.LeaderOf(partition_).endpoint;
    if (leader.empty()) continue;
    kafka::InitProducerIdRequest request;
    request.transactional_id = std::nullopt;
    const auto response =
        co_await client_.SocketTo(leader).Call(4, std::move(request), KafkaClient::kTimeout);
    if (response) producer_id = response->producer_id;
  }
  while (!is_stopping_ || !idle()) {
    while (!is_stopping_ && unacknowledged_.size() < kMaxBatchesInFlight &&
           (idle() || client_.random().Chance(0.7))) {
      AddBatch(producer_id);
    }
    const bool is_done = co_await SendAll();
    if (is_done) {
      co_await client_.Pause(600);
    } else {
      co_await client_.RefreshMetadata();
    }
  }
  co_return true;
}

void KafkaProducer::AddBatch(int64_t producer_id) {
  auto send = recorder_.Begin<history::Send>(client_.host().name());
  send.key = recorder_.KeyOf(client_.topic(), partition_);
  send.value = absl::StrCat("kafka-", next_sequence_);
  RecordView record;
  record.value = send.value;
  record.timestamp_ms = client_.host().executor().clock().WallNow().unix_millis();
  BatchBuilder builder;
  builder.Add(record);
  builder.SetProducer(ProducerId(producer_id), ProducerEpoch(0), next_sequence_++);
  unacknowledged_.push_back({*builder.Finish(), recorder_.Add(std::move(send))});
}

kafka::ProduceRequest KafkaProducer::RequestFor(const Batch& batch) const {
  kafka::ProduceRequest request;
  request.acks = -1;
  request.timeout_ms = 3000;
  request.topic_data.emplace_back().name = client_.topic();
  request.topic_data[0].partition_data.push_back({partition_, batch.bytes});
  return request;
}

Future<bool> KafkaProducer::SendAll() {
  const std::string leader = client_.LeaderOf(partition_).endpoint;
  if (leader.empty()) co_return false;
  std::deque<Future<std::optional<kafka::ProduceResponse>>> responses;
  for (const Batch& batch : unacknowledged_) {
    responses.push_back(
        client_.SocketTo(leader).Call(12, RequestFor(batch), KafkaClient::kTimeout));
  }
  bool has_failed = false;
  for (auto& pending : responses) {
    const auto response = co_await pending;
    if (!response) co_return false;
    const auto& result = response->responses.at(0).partition_responses.at(0);
    client_.ExpectOneOf("Produce", result.error_code, RetriableProduceErrors(has_failed));
    has_failed = has_failed || result.error_code != kafka::ErrorCode::kNone;
    if (has_failed) continue;
    Acknowledge(unacknowledged_.front(), result.base_offset);
    unacknowledged_.pop_front();
  }
  co_return !has_failed;
}

void KafkaProducer::Acknowledge(const Batch& batch, int64_t offset) {
  history::Send& send = recorder_.At<history::Send>(batch.send);
  send.complete = recorder_.Now();
  send.outcome = history::Outcome::kOk;
  send.offset = offset;
  client_.cluster().Acknowledged(client_.topic(), partition_, Offset(offset));
  coverage_.Count("Kafka records acknowledged");
}

}  // namespace conclave::cluster_sim
