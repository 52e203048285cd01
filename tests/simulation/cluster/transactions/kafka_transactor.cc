#include "tests/simulation/cluster/transactions/kafka_transactor.h"

#include <algorithm>
#include <type_traits>
#include <utility>
#include <vector>

#include "common/data/kafka/messages/add_offsets_to_txn.h"
#include "common/data/kafka/messages/add_partitions_to_txn.h"
#include "common/data/kafka/messages/end_txn.h"
#include "common/data/kafka/messages/init_producer_id.h"
#include "common/data/kafka/messages/produce.h"
#include "common/data/kafka/messages/txn_offset_commit.h"
#include "common/data/record/batch_builder.h"

namespace conclave::cluster_sim {
namespace {

constexpr int kMaxTransactionAttempts = 12;

template <class Response>
kafka::ErrorCode ErrorIn(const Response& response) {
  if constexpr (std::is_same_v<Response, kafka::ProduceResponse>) {
    return response.responses.at(0).partition_responses.at(0).error_code;
  } else if constexpr (std::is_same_v<Response, kafka::AddPartitionsToTxnResponse>) {
    return response.results_by_topic_v3_and_below.at(0)
        .results_by_partition.at(0)
        .partition_error_code;
  } else if constexpr (std::is_same_v<Response, kafka::TxnOffsetCommitResponse>) {
    return response.topics.at(0).partitions.at(0).error_code;
  } else {
    return response.error_code;
  }
}

template <class Response>
bool Succeeded(const std::optional<Response>& response) {
  return response && ErrorIn(*response) == kafka::ErrorCode::kNone;
}

std::vector<kafka::ErrorCode> RetriableTransactionErrors(bool is_produce) {
  using enum kafka::ErrorCode;
  if (!is_produce)
    return {kCoordinatorNotAvailable, kNotCoordinator, kCoordinatorLoadInProgress,
            kConcurrentTransactions, kUnknownTopicOrPartition};
  return {kNotLeaderOrFollower,   kUnknownTopicOrPartition,      kRequestTimedOut,
          kNotEnoughReplicas,     kNotEnoughReplicasAfterAppend, kKafkaStorageError,
          kConcurrentTransactions};
}

std::vector<kafka::ErrorCode> FinalTransactionErrors(bool is_v2) {
  using enum kafka::ErrorCode;
  std::vector errors = {kProducerFenced, kInvalidProducerEpoch, kInvalidTxnState,
                        kInvalidProducerIdMapping, kInvalidTimestamp};
  if (is_v2) errors.push_back(kTransactionAbortable);
  return errors;
}

template <class Request>
Future<bool> SendLate(KafkaClient& client, std::string endpoint, int16_t version, Request request) {
  co_await client.Pause(client.random().Chance(0.5) ? 100 : 5'000);
  const auto response =
      co_await client.SocketTo(endpoint).Call(version, std::move(request), KafkaClient::kTimeout);
  co_return response.has_value();
}

// Below this level, brokers answer with an error that ends a Kafka producer, as they should.
bool HasTransactionLevel(const control_sim::ControlPlane& plane) {
  if (plane.options().release.highest_level >= kTransactionLevel) return true;
  for (int node = 0; node < plane.nodes(); ++node) {
    if (plane.IsUp(node) && plane.ImageOf(node).feature_level() < kTransactionLevel) return false;
  }
  return plane.Active() >= 0;
}

}  // namespace

KafkaTransactor::KafkaTransactor(TransactionContext& context, KafkaClient& client, int version)
    : context_(context),
      client_(client),
      is_v2_(version == 2),
      id_(IdOf(version)),
      late_(context.cluster, client.random(), "late-" + id_, client.topic()),
      running_(Run()) {}

Future<std::string> KafkaTransactor::Find(Target target) {
  if (target == Target::kLeader) co_return client_.LeaderOf(partition_).endpoint;
  if (coordinators_[target].empty()) {
    const bool is_group = target == Target::kGroupCoordinator;
    auto found =
        client_.FindCoordinator(is_group ? TransactionContext::GroupOf(id_) : id_, !is_group);
    std::string endpoint = co_await found;
    coordinators_[target] = std::move(endpoint);
  }
  co_return coordinators_[target];
}

// Sequence numbers protect Produce, and a late request that adds something only opens a
// transaction.
template <class Request>
void KafkaTransactor::NoteLateRequest() {
  if (is_v2_ || !(std::is_same_v<Request, kafka::EndTxnRequest> ||
                  std::is_same_v<Request, kafka::TxnOffsetCommitRequest>))
    return;
  is_epoch_unsafe_ = true;
  context_.checker.Excuse(number_);
}

template <class Request>
Future<std::optional<typename Request::Response>> KafkaTransactor::Call(Target target,
                                                                        int16_t version,
                                                                        Request request) {
  was_unclear_ = false;
  for (int attempt = 0; attempt < kMaxTransactionAttempts; ++attempt) {
    const std::string endpoint = co_await Find(target);
    if (!endpoint.empty()) {
      if (!context_.is_calm && client_.random().Chance(is_v2_ ? 0.15 : 0.06)) {
        NoteLateRequest<Request>();
        context_.coverage.Count("late transactional requests");
        late_calls_.remove_if([](const auto& call) { return call.is_ready(); });
        late_calls_.push_back(SendLate(late_, endpoint, version, request));
      }
      const auto response =
          co_await client_.SocketTo(endpoint).Call(version, request, KafkaClient::kTimeout);
      const bool is_retriable =
          !response || std::ranges::count(RetriableTransactionErrors(target == Target::kLeader),
                                          ErrorIn(*response)) > 0;
      if (!is_retriable) {
        client_.ExpectOneOf("a request of a transaction", ErrorIn(*response),
                            FinalTransactionErrors(is_v2_));
        co_return response;
      }
      if (!response) NoteLateRequest<Request>();
      was_unclear_ = true;
    }
    coordinators_.erase(target);
    co_await client_.RefreshMetadata();
  }
  co_return std::nullopt;
}

void KafkaTransactor::Adopt(int64_t producer_id, int16_t epoch) {
  if (producer_id_ >= 0 && producer_id != producer_id_)
    context_.coverage.Count("transactional producer ids replaced");
  producer_id_ = producer_id;
  epoch_ = epoch;
  sequences_.clear();
  is_epoch_unsafe_ = false;
}

Future<bool> KafkaTransactor::Run() {
  while (!HasTransactionLevel(context_.cluster.plane())) co_await client_.Pause(500);
  while (true) {
    co_await client_.Pause(500);
    bool is_usable = co_await Initialize();
    while (is_usable) {
      co_await client_.Pause(client_.random().Chance(0.5) ? 1 : 1'500);
      is_usable = co_await RunTransaction();
      if (is_epoch_unsafe_ && client_.random().Chance(0.3)) is_usable = false;
    }
  }
}

Future<bool> KafkaTransactor::Initialize() {
  // A producer either recovers (KIP-360), or starts again.
  const bool recovers = producer_id_ >= 0 && client_.random().Chance(0.6);
  if (!recovers) instance_ = context_.checker.NewInstance(id_);
  kafka::InitProducerIdRequest request;
  request.transactional_id = id_;
  request.transaction_timeout_ms =
      static_cast<int32_t>(TransactionContext::DrawTimeout(client_.random()).milliseconds());
  request.producer_id = recovers ? producer_id_ : -1;
  request.producer_epoch = recovers ? epoch_ : int16_t{-1};
  const auto response = co_await Call(Target::kTransactionCoordinator, 4, request);
  if (!Succeeded(response)) {
    producer_id_ = -1;
    co_return false;
  }
  context_.checker.Initialized(instance_);
  Adopt(response->producer_id, response->producer_epoch);
  co_return true;
}

Future<bool> KafkaTransactor::RunTransaction() {
  number_ = context_.checker.Begin(instance_);
  if (is_epoch_unsafe_) context_.checker.Excuse(number_);
  added_.clear();
  bool is_ok = true;
  for (const client::ProducerRecord& record : context_.DrawRecords(number_, client_.random())) {
    if (is_ok) is_ok = co_await Send(record);
    if (!context_.is_calm && client_.random().Chance(0.02)) co_await client_.Pause(12'000);
  }
  if (is_ok && client_.random().Chance(0.5)) is_ok = co_await SendOffset(number_);
  // After a failure, a producer of the first version does not know its next sequence numbers.
  if (!is_ok && !is_v2_) co_return false;
  co_return co_await End(number_, is_ok && client_.random().Chance(0.75));
}

Future<bool> KafkaTransactor::Send(client::ProducerRecord record) {
  partition_ = record.partition->value();
  if (!is_v2_ && added_.insert(partition_).second) {
    kafka::AddPartitionsToTxnRequest add;
    add.v3_and_below_transactional_id = id_;
    add.v3_and_below_producer_id = producer_id_;
    add.v3_and_below_producer_epoch = epoch_;
    add.v3_and_below_topics.emplace_back().name = record.topic;
    add.v3_and_below_topics[0].partitions.push_back(partition_);
    const auto added = co_await Call(Target::kTransactionCoordinator, 0, add);
    if (!Succeeded(added)) co_return false;
  }
  BatchBuilder builder;
  builder.Add(client::ViewOf(record, client_.host().executor().clock().WallNow().unix_millis()));
  builder.SetProducer(ProducerId(producer_id_), ProducerEpoch(epoch_), sequences_[partition_]++);
  builder.SetTransactional();
  kafka::ProduceRequest request;
  request.transactional_id = id_;
  request.acks = -1;
  request.timeout_ms = 3000;
  request.topic_data.emplace_back().name = record.topic;
  request.topic_data[0].partition_data.emplace_back().index = partition_;
  request.topic_data[0].partition_data[0].records = *builder.Finish();
  const auto response = co_await Call(Target::kLeader, is_v2_ ? 12 : 10, request);
  co_return Succeeded(response);
}

Future<bool> KafkaTransactor::SendOffset(Number number) {
  if (!is_v2_) {
    kafka::AddOffsetsToTxnRequest add;
    add.transactional_id = id_;
    add.producer_id = producer_id_;
    add.producer_epoch = epoch_;
    add.group_id = TransactionContext::GroupOf(id_);
    const auto added = co_await Call(Target::kTransactionCoordinator, 0, add);
    if (!Succeeded(added)) co_return false;
  }
  context_.checker.AddOffset(number);
  kafka::TxnOffsetCommitRequest request;
  request.transactional_id = id_;
  request.group_id = TransactionContext::GroupOf(id_);
  request.producer_id = producer_id_;
  request.producer_epoch = epoch_;
  request.topics.emplace_back().name = TransactionContext::kTopic;
  request.topics[0].partitions.emplace_back().committed_offset = number;
  const auto response = co_await Call(Target::kGroupCoordinator, is_v2_ ? 5 : 3, request);
  co_return Succeeded(response);
}

Future<bool> KafkaTransactor::End(Number number, bool commit) {
  kafka::EndTxnRequest request;
  request.transactional_id = id_;
  request.producer_id = producer_id_;
  request.producer_epoch = epoch_;
  request.committed = commit;
  if (commit) context_.checker.BeginCommit(number);
  const size_t late_before = context_.coverage["late transactional requests"];
  const auto response = co_await Call(Target::kTransactionCoordinator, is_v2_ ? 5 : 1, request);
  if (!response) co_return false;
  if (response->error_code == Code::kNone) {
    if (commit) context_.checker.Committed(number);
    if (commit) context_.coverage.Count("commits of " + id_);
    if (is_v2_) Adopt(response->producer_id, response->producer_epoch);
    co_return true;
  }
  // These two errors must mean that no attempt has committed (redpanda#3616).
  const bool is_certain = response->error_code == Code::kInvalidTxnState ||
                          response->error_code == Code::kTransactionAbortable;
  const bool is_only_attempt =
      !was_unclear_ && late_before == context_.coverage["late transactional requests"];
  if (commit && (is_certain || is_only_attempt)) context_.checker.NotCommitted(number);
  co_return false;
}

}  // namespace conclave::cluster_sim
