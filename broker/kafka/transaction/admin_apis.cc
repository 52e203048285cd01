#include "broker/kafka/transaction/admin_apis.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/group/name_pattern.h"
#include "broker/kafka/exchange/conversions.h"
#include "broker/kafka/exchange/errors.h"
#include "broker/kafka/group/call_each.h"
#include "broker/kafka/group/group_errors.h"
#include "broker/kafka/group/group_strings.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/record/transaction_marker.h"
#include "common/network/rpc/transaction_methods.h"

namespace conclave::kafka {
namespace {

// Kafka's names, in the order of v1::TransactionState. The last two states do not exist here.
constexpr std::string_view kStateNames[] = {"Empty",        "Ongoing",          "PrepareCommit",
                                            "PrepareAbort", "CompleteCommit",   "CompleteAbort",
                                            "Dead",         "PrepareEpochFence"};

using ListedTransactions = decltype(ListTransactionsResponse::transaction_states);

// Returns the transactions whose ids match; nullopt if that takes too long. Other connections get
// their turns meanwhile.
Future<std::optional<ListedTransactions>> SelectMatching(ListedTransactions all,
                                                         group::NamePattern pattern,
                                                         KafkaExchange& exchange) {
  constexpr size_t kWorkOfTurn = 1'000'000;
  const Clock& clock = exchange.environment().executor.clock();
  const MonotonicTime deadline = clock.Now() + KafkaExchange::kDefaultTimeout;
  ListedTransactions matching;
  size_t work = 0;
  for (auto& each : all) {
    work += pattern.cost() * each.transactional_id.size();
    if (pattern.Matches(each.transactional_id)) matching.push_back(std::move(each));
    if (work < kWorkOfTurn) continue;
    work = 0;
    auto pause = exchange.Pause(Duration());
    co_await pause;
    if (clock.Now() > deadline) co_return std::nullopt;
  }
  co_return matching;
}

std::string StateOf(const v1::TransactionDescription& transaction) {
  return std::string(kStateNames[transaction.state()]);
}

DescribeTransactionsResponse::Transaction Described(const v1::TransactionDescription& native) {
  DescribeTransactionsResponse::Transaction out;
  out.transaction_state = StateOf(native);
  out.transaction_timeout_ms = native.timeout_ms();
  out.transaction_start_time_ms = native.has_started_unix_ms() ? native.started_unix_ms() : -1;
  out.producer_id = native.producer_id();
  out.producer_epoch = static_cast<int16_t>(native.producer_epoch());
  for (const v1::TransactionPartition& partition : native.partitions()) {
    if (out.topics.empty() || out.topics.back().topic != partition.topic())
      out.topics.emplace_back().topic = partition.topic();
    out.topics.back().partitions.push_back(partition.partition());
  }
  return out;
}

void AddActiveProducers(const v1::PartitionProducers& native,
                        DescribeProducersResponse::Partition& partition) {
  for (const v1::ProducerDescription& producer : native.producers()) {
    auto& out = partition.active_producers.emplace_back();
    out.producer_id = producer.producer_id();
    out.producer_epoch = producer.producer_epoch();
    out.last_sequence = producer.last_sequence();
    // Clients need some epoch to abort a transaction. WriteTxnMarkers ignores its value.
    out.coordinator_epoch = producer.has_transaction_start_offset() ||
                                    IsTransactionalProducer(ProducerId(producer.producer_id()))
                                ? 0
                                : -1;
    if (producer.has_transaction_start_offset())
      out.current_txn_start_offset = producer.transaction_start_offset();
  }
}

}  // namespace

Future<ListTransactionsResponse> HandleListTransactions(ListTransactionsRequest request,
                                                        KafkaExchange& exchange) {
  ListTransactionsResponse response;
  const std::string pattern = request.transactional_id_pattern.value_or("");
  const auto expression = group::NamePattern::Parse(pattern);
  if (!expression.ok()) {
    response.error_code = exchange.Report(ErrorCode::kInvalidRegularExpression);
    co_return response;
  }
  auto call = exchange.Call(transaction_methods::kListTransactions, v1::ListTransactionsRequest());
  const auto result = co_await call;
  response.error_code =
      exchange.Report(result.ok()                    ? ErrorCode::kNone
                      : IsRetriable(result.status()) ? ErrorCode::kCoordinatorLoadInProgress
                                                     : GroupErrorOf(result.status()));
  if (!result.ok()) co_return response;
  const std::set<std::string> states(request.state_filters.begin(), request.state_filters.end());
  const std::set<int64_t> producers(request.producer_id_filters.begin(),
                                    request.producer_id_filters.end());
  for (const std::string& state : states) {
    if (std::ranges::count(kStateNames, state) == 0)
      response.unknown_state_filters.push_back(state);
  }
  for (const v1::TransactionDescription& each : result->transactions()) {
    const bool is_selected = (states.empty() || states.contains(StateOf(each))) &&
                             (producers.empty() || producers.contains(each.producer_id())) &&
                             (request.duration_filter < 0 ||
                              (each.has_age_ms() && each.age_ms() > request.duration_filter));
    if (is_selected)
      response.transaction_states.push_back(
          {each.transactional_id(), each.producer_id(), StateOf(each)});
  }
  if (pattern.empty()) co_return response;
  auto selection =
      SelectMatching(std::exchange(response.transaction_states, {}), *expression, exchange);
  auto matching = co_await selection;
  if (!matching) response.error_code = exchange.Report(ErrorCode::kRequestTimedOut);
  response.transaction_states = std::move(matching).value_or(ListedTransactions());
  co_return response;
}

Future<DescribeTransactionsResponse> HandleDescribeTransactions(DescribeTransactionsRequest request,
                                                                KafkaExchange& exchange) {
  DescribeTransactionsResponse response;
  exchange.CloseConnection(CheckItemCount(request.transactional_ids.size()));
  if (!exchange.close_reason().ok()) co_return response;
  // An id is answered once, because each answer can be large.
  std::set<std::string> named;
  std::erase_if(request.transactional_ids,
                [&](const std::string& id) { return !named.insert(NativeString(id)).second; });
  std::vector<v1::DescribeTransactionRequest> asks;
  for (const std::string& id : request.transactional_ids)
    asks.emplace_back().set_transactional_id(NativeString(id));
  auto calls = CallEach(exchange, transaction_methods::kDescribeTransaction, std::move(asks));
  const auto results = co_await calls;
  for (size_t i = 0; i < results.size(); ++i) {
    auto& out = response.transaction_states.emplace_back();
    if (results[i].ok()) out = Described(*results[i]);
    out.transactional_id = request.transactional_ids[i];
    out.error_code = exchange.Report(GroupErrorOf(results[i].status()));
  }
  co_return response;
}

Future<DescribeProducersResponse> HandleDescribeProducers(DescribeProducersRequest request,
                                                          KafkaExchange& exchange) {
  DescribeProducersResponse response;
  exchange.CloseConnection(
      CheckPartitionCount(request.topics, &DescribeProducersRequest::Topic::partition_indexes));
  if (!exchange.close_reason().ok()) co_return response;
  v1::DescribeProducersRequest native;
  for (const auto& topic : request.topics) {
    const std::string name = NativeTopicName(topic.name);
    for (const int32_t index : topic.partition_indexes) {
      v1::TransactionPartition& partition = *native.add_partitions();
      partition.set_topic(name);
      partition.set_partition(index);
    }
  }
  auto call = exchange.Call(transaction_methods::kDescribeProducers, std::move(native));
  const auto result = co_await call;
  int next = 0;
  for (const auto& topic : request.topics) {
    response.topics.emplace_back().name = topic.name;
    for (const int32_t index : topic.partition_indexes) {
      auto& partition = response.topics.back().partitions.emplace_back();
      partition.partition_index = index;
      partition.error_code = exchange.Report(ToKafkaAtLeader(
          result.ok() ? result->partitions(next).error().code() : ErrorCodeOf(result.status())));
      if (result.ok()) AddActiveProducers(result->partitions(next++), partition);
    }
  }
  co_return response;
}

Future<WriteTxnMarkersResponse> HandleWriteTxnMarkers(WriteTxnMarkersRequest request,
                                                      KafkaExchange& exchange) {
  WriteTxnMarkersResponse response;
  exchange.CloseConnection(CheckItemCount(request.markers.size()));
  if (!exchange.close_reason().ok()) co_return response;
  for (const auto& marker : request.markers) {
    ErrorCode code = ErrorCode::kInvalidRequest;
    if (!marker.transaction_result) {
      v1::AbortProducerTransactionRequest abort;
      abort.set_producer_id(marker.producer_id);
      abort.set_producer_epoch(marker.producer_epoch);
      auto call = exchange.Call(transaction_methods::kAbortProducerTransaction, std::move(abort));
      const auto result = co_await call;
      // After this error, the tool looks for the leader and tries again.
      code = IsRetriable(result.status()) ? ErrorCode::kNotLeaderOrFollower
                                          : ToKafka(ErrorCodeOf(result.status()));
    }
    auto& answered = response.markers.emplace_back();
    answered.producer_id = marker.producer_id;
    for (const auto& topic : marker.topics) {
      answered.topics.emplace_back().name = topic.name;
      for (const int32_t index : topic.partition_indexes)
        answered.topics.back().partitions.push_back({index, exchange.Report(code)});
    }
  }
  co_return response;
}

}  // namespace conclave::kafka
