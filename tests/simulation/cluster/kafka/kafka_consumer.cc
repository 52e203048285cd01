#include "tests/simulation/cluster/kafka/kafka_consumer.h"

#include "absl/strings/str_cat.h"
#include "common/data/kafka/messages/list_offsets.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_reader.h"

namespace conclave::cluster_sim {
namespace {

std::vector<kafka::ErrorCode> RetriableFetchErrors() {
  using enum kafka::ErrorCode;
  return {kNotLeaderOrFollower, kUnknownTopicId,    kFencedLeaderEpoch,
          kUnknownLeaderEpoch,  kKafkaStorageError, kOffsetNotAvailable};
}

}  // namespace

KafkaConsumer::KafkaConsumer(KafkaClient& client, Recorder& recorder, Coverage& coverage,
                             int32_t partitions)
    : client_(client),
      recorder_(recorder),
      coverage_(coverage),
      topic_id_(client.topic_id()),
      next_(static_cast<size_t>(partitions)),
      running_(Run()) {}

Future<bool> KafkaConsumer::Run() {
  for (int32_t i = 0; i < std::ssize(next_); ++i) {
    auto position = recorder_.Completed<history::Position>(client_.host().name(), recorder_.Now());
    position.key = recorder_.KeyOf(client_.topic(), i);
    position.from = 0;
    recorder_.Add(std::move(position));
  }
  for (;;) {
    std::map<std::string, Positions> by_leader;
    for (int32_t i = 0; i < std::ssize(next_); ++i) {
      if (client_.random().Chance(0.05)) continue;
      const KafkaClient::Leader leader = client_.LeaderOf(i);
      by_leader[leader.endpoint][i] = std::pair(next_[static_cast<size_t>(i)], leader.epoch);
    }
    bool is_current = by_leader.erase("") == 0;
    for (const auto& entry : by_leader) {
      auto fetching = FetchFrom(entry.first, entry.second);
      const bool has_worked = co_await fetching;
      is_current = is_current && has_worked;
    }
    co_await client_.Pause(100);
    if (!is_current) co_await client_.RefreshMetadata();
  }
  co_return true;
}

kafka::FetchRequest KafkaConsumer::RequestFor(const Session& session, const Positions& wanted) {
  kafka::FetchRequest request;
  request.max_wait_ms = 200;
  request.min_bytes = 1;
  request.max_bytes = client_.random().Chance(0.3) ? 300 : 1 << 20;
  request.session_id = session.id;
  request.session_epoch = session.epoch;
  request.topics.emplace_back().topic_id = client_.topic_id();
  for (const auto& [index, position] : wanted) {
    if (session.told.contains(index) && session.told.at(index) == position) continue;
    auto& partition = request.topics[0].partitions.emplace_back();
    partition.partition = index;
    partition.fetch_offset = position.first;
    partition.current_leader_epoch = position.second;
    partition.partition_max_bytes = 1 << 20;
  }
  request.forgotten_topics_data.emplace_back().topic_id = client_.topic_id();
  for (const auto& [index, position] : session.told) {
    if (!wanted.contains(index)) request.forgotten_topics_data[0].partitions.push_back(index);
  }
  return request;
}

Future<bool> KafkaConsumer::FetchFrom(std::string leader, Positions wanted) {
  Session& session = sessions_[leader];
  const history::Time invoke = recorder_.Now();
  if (client_.topic_id().IsNone()) session.has_lacked_topic_id = true;
  auto fetching =
      client_.SocketTo(leader).Call(17, RequestFor(session, wanted), KafkaClient::kTimeout);
  const auto response = co_await fetching;
  if (!response || response->error_code != kafka::ErrorCode::kNone) {
    session = Session();
    co_return false;
  }
  coverage_.Count("incremental Kafka fetches", session.epoch > 0);
  session.id = response->session_id;
  ++session.epoch;
  session.told = wanted;
  bool has_worked = true;
  for (const auto& topic : response->responses) {
    for (const auto& result : topic.partitions) {
      if (result.error_code == kafka::ErrorCode::kOffsetOutOfRange &&
          wanted.contains(result.partition_index)) {
        auto skipping = SkipDeleted(leader, result.partition_index);
        co_await skipping;
        continue;
      }
      client_.ExpectOneOf("Fetch", result.error_code, RetriableFetchErrors());
      has_worked = has_worked && result.error_code == kafka::ErrorCode::kNone;
      if (!wanted.contains(result.partition_index)) {
        if (session.has_lacked_topic_id) continue;
        client_.cluster().Break("a fetch session has answered for a forgotten partition");
      } else if (!result.records.empty() && client_.random().Chance(0.9)) {
        Take(result, invoke);
      }
    }
  }
  co_return has_worked;
}

Future<bool> KafkaConsumer::SkipDeleted(std::string leader, int32_t partition) {
  constexpr int64_t kEarliest = -2;
  const PartitionId id{topic_id_, PartitionIndex(partition)};
  int64_t& next = next_[static_cast<size_t>(partition)];
  client_.cluster().CheckDeletedBelow(id, Offset(next + 1));
  kafka::ListOffsetsRequest request;
  request.replica_id = -1;
  request.topics.emplace_back().name = client_.topic();
  request.topics[0].partitions.emplace_back().partition_index = partition;
  request.topics[0].partitions[0].timestamp = kEarliest;
  auto listing = client_.SocketTo(leader).Call(7, request, KafkaClient::kTimeout);
  const auto response = co_await listing;
  if (!response) co_return false;
  const auto& result = response->topics.at(0).partitions.at(0);
  if (result.error_code != kafka::ErrorCode::kNone || result.offset <= next) co_return false;
  coverage_.Count("skips of Kafka consumers");
  recorder_.SkippedTo(client_.host().name(), id, Offset(result.offset));
  next = skipped_to_[partition] = result.offset;
  co_return true;
}

void KafkaConsumer::Take(const kafka::FetchResponse::Partition& result, history::Time invoke) {
  int64_t& next = next_[static_cast<size_t>(result.partition_index)];
  auto poll = recorder_.Completed<history::Poll>(client_.host().name(), invoke);
  poll.key = recorder_.KeyOf(client_.topic(), result.partition_index);
  const std::vector<PlacedBatch> batches = CheckBatchRun(result.records).value();
  for (const PlacedBatch& batch : batches) {
    auto reader = BatchReader::Open(
        result.records.Sub(batch.position, static_cast<size_t>(batch.header.size_bytes())));
    for (RecordView record; reader->Next(record).value();) {
      const bool starts_within_batch =
          next == skipped_to_[result.partition_index] && Offset(next) <= batch.header.last_offset();
      if (starts_within_batch && record.offset < Offset(next)) continue;
      if (record.offset != Offset(next)) {
        return client_.cluster().Break(absl::StrCat("a fetch session has returned offset ",
                                                    record.offset.value(), " instead of ", next));
      }
      poll.records.push_back({next++, std::string(record.value.value_or("null"))});
    }
  }
  coverage_.Count("Kafka records fetched", poll.records.size());
  recorder_.Add(std::move(poll));
}

bool KafkaConsumer::IsAtEnd() {
  for (int i = 0; i < std::ssize(next_); ++i) {
    const auto end = client_.cluster().EndOf(client_.topic(), i);
    if (!end || end->value() > next_[static_cast<size_t>(i)]) return false;
  }
  return true;
}

}  // namespace conclave::cluster_sim
