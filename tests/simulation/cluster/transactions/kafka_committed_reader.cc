#include "tests/simulation/cluster/transactions/kafka_committed_reader.h"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/data/record/batch_reader.h"
#include "common/data/record/transaction_marker.h"
#include "tests/simulation/controllers/sim_kafka_listener.h"

namespace conclave::cluster_sim {
namespace {

// The consumer counts as stuck after this many empty answers in a row. A slow disk can cause a few.
constexpr int kMaxEmptyAnswers = 20;

// What a consumer gives to its application, and the offset at which it continues.
struct Delivered {
  std::vector<std::string> values;
  Offset next;
};

Delivered DropAborted(const kafka::FetchResponse::Partition& result, Offset from) {
  std::multimap<Offset, ProducerId> listed;
  if (result.aborted_transactions) {
    for (const auto& entry : *result.aborted_transactions)
      listed.emplace(Offset(entry.first_offset), ProducerId(entry.producer_id));
  }
  std::set<ProducerId> aborted;
  Delivered delivered{{}, from};
  for (size_t at = 0; at < result.records.size();) {
    const BatchHeader header = ParseBatchHeader(result.records, at).value();
    const Buffer batch = result.records.Sub(at, static_cast<size_t>(header.size_bytes()));
    at += batch.size();
    delivered.next = header.last_offset() + 1;
    while (!listed.empty() && listed.begin()->first < delivered.next)
      aborted.insert(listed.extract(listed.begin()).mapped());
    if (header.count == 0) continue;
    if (const auto marker = MarkerOf(header)) {
      if (!marker->is_commit) aborted.erase(header.producer_id);
    } else if (!aborted.contains(header.producer_id)) {
      auto reader = BatchReader::Open(batch);
      for (RecordView record; reader->Next(record).value();) {
        if (record.offset >= from) delivered.values.emplace_back(record.value.value());
      }
    }
  }
  return delivered;
}

}  // namespace

Future<bool> KafkaCommittedReader::Run() {
  while (true) {
    co_await client_.Pause(500);
    const auto partition =
        static_cast<int32_t>(client_.random().Below(TransactionContext::kPartitions));
    const kafka::FetchRequest request = DrawRequest(partition);
    const MonotonicTime begin = context_.cluster.scheduler().now();
    Outcome outcome = Outcome::kEmpty;
    for (int attempt = 0; attempt < kMaxEmptyAnswers && outcome == Outcome::kEmpty; ++attempt) {
      auto fetching = Fetch(client_.LeaderOf(partition).endpoint, request);
      outcome = co_await fetching;
    }
    if (outcome == Outcome::kFailed) co_await client_.RefreshMetadata();
    // During an outage of the object store, a fetch of records from the bucket gets an empty
    // answer. That is no fault.
    if (outcome != Outcome::kEmpty || begin < context_.cluster.store_outage_end()) continue;
    context_.cluster.Break(absl::StrCat("a Kafka consumer of committed records cannot pass offset ",
                                        request.topics[0].partitions[0].fetch_offset,
                                        " of partition ", partition));
  }
}

kafka::FetchRequest KafkaCommittedReader::DrawRequest(int32_t partition) {
  constexpr int8_t kReadCommitted = 1;
  Random& random = client_.random();
  kafka::FetchRequest request;
  request.max_wait_ms = 200;
  request.min_bytes = 1;
  request.isolation_level = kReadCommitted;
  if (random.Chance(0.7)) request.rack_id = control_sim::ControlPlane::RackName(0);
  request.topics.emplace_back().topic = client_.topic();
  auto& asked = request.topics[0].partitions.emplace_back();
  asked.partition = partition;
  asked.current_leader_epoch = client_.LeaderOf(partition).epoch;
  // With the small limit, a response often contains only a part of a transaction.
  asked.partition_max_bytes = random.Chance(0.5) ? 300 : 1 << 20;
  const int64_t end = context_.cluster.CommittedEndOf(client_.topic(), partition).value();
  asked.fetch_offset = random.Between(random.Chance(0.5) ? 0 : std::max<int64_t>(0, end - 10), end);
  return request;
}

Future<KafkaCommittedReader::Outcome> KafkaCommittedReader::Fetch(std::string endpoint,
                                                                  kafka::FetchRequest request) {
  using enum kafka::ErrorCode;
  if (endpoint.empty()) co_return Outcome::kFailed;
  auto fetching = client_.SocketTo(endpoint).Call(12, request, KafkaClient::kTimeout);
  const auto response = co_await fetching;
  if (!response) co_return Outcome::kFailed;
  const auto& result = response->responses.at(0).partitions.at(0);
  client_.ExpectOneOf(
      "Fetch", result.error_code,
      {kNotLeaderOrFollower, kUnknownTopicOrPartition, kFencedLeaderEpoch, kUnknownLeaderEpoch,
       kKafkaStorageError, kOffsetNotAvailable, kOffsetOutOfRange});
  const auto& asked = request.topics[0].partitions[0];
  if (result.error_code == kOffsetOutOfRange) CheckOutOfRange(asked);
  if (result.error_code != kNone) co_return Outcome::kFailed;
  if (result.preferred_read_replica < 0) co_return Check(result, Offset(asked.fetch_offset));
  context_.coverage.Count("Kafka consumers sent to a follower");
  const std::string follower = control_sim::ControlPlane::NameOf(result.preferred_read_replica);
  auto redirected = Fetch(control_sim::SimKafkaListener::EndpointOn(follower), request);
  co_return co_await redirected;
}

void KafkaCommittedReader::CheckOutOfRange(const kafka::FetchRequest::Partition& asked) {
  Cluster& cluster = context_.cluster;
  const Partition* state = cluster.StateOf(client_.topic(), asked.partition);
  // Only the current leader must have the offset, because an earlier leader may have a shorter log.
  if (state == nullptr || state->leader_epoch.value() != asked.current_leader_epoch) return;
  cluster.CheckDeletedBelow(cluster.IdOf(client_.topic(), asked.partition),
                            Offset(asked.fetch_offset + 1));
}

KafkaCommittedReader::Outcome KafkaCommittedReader::Check(
    const kafka::FetchResponse::Partition& result, Offset from) {
  const Delivered delivered = DropAborted(result, from);
  std::vector<std::string> expected =
      context_.ledger.CommittedIn({{PartitionIndex(result.partition_index), from, delivered.next}});
  std::erase_if(expected, [&delivered](const std::string& value) {
    return history::TransactionChecker::MayBeReplaced(value) &&
           std::ranges::count(delivered.values, value) == 0;
  });
  context_.coverage.Count("committed records fetched by Kafka consumers", expected.size());
  if (delivered.values != expected) {
    context_.cluster.Break(absl::StrCat("a Kafka consumer of committed records got [",
                                        absl::StrJoin(delivered.values, " "), "] instead of [",
                                        absl::StrJoin(expected, " "), "] from offset ",
                                        from.value(), " of partition ", result.partition_index));
  }
  const bool is_stuck = delivered.next <= from && from.value() < result.last_stable_offset;
  return is_stuck ? Outcome::kEmpty : Outcome::kRead;
}

}  // namespace conclave::cluster_sim
