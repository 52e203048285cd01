#include "tests/simulation/cluster/share/kafka_queue_member.h"

#include <utility>

#include "absl/status/status.h"
#include "common/base/buffer/buffer.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/record_view.h"

namespace conclave::cluster_sim {

Future<bool> KafkaQueueMember::Run() {
  for (;;) {
    co_await client_.RefreshMetadata();
    const std::string endpoint =
        client_.LeaderOf(static_cast<int32_t>(client_.random().Between(0, partitions_ - 1)))
            .endpoint;
    if (!endpoint.empty()) co_await RunSession(endpoint);
  }
}

kafka::ShareFetchRequest KafkaQueueMember::NextRequest(const std::string& endpoint, int32_t epoch,
                                                       const Decisions& decisions) {
  kafka::ShareFetchRequest request;
  request.group_id = QueueLedger::kGroup;
  request.member_id = name();
  request.share_session_epoch = epoch;
  request.max_wait_ms = 500;
  request.max_records = static_cast<int32_t>(client_.random().Between(1, 20));
  request.share_acquire_mode = client_.random().Chance(0.5) ? 1 : 0;
  request.topics.emplace_back().topic_id = client_.topic_id();
  for (int32_t index = 0; index < partitions_; ++index) {
    if (client_.LeaderOf(index).endpoint != endpoint) continue;
    auto& partition = request.topics[0].partitions.emplace_back();
    partition.partition_index = index;
    for (const auto& [key, type] : decisions) {
      if (key.partition == index)
        partition.acknowledgement_batches.push_back(
            {key.offset, key.offset, {static_cast<int8_t>(type)}});
    }
  }
  return request;
}

Future<bool> KafkaQueueMember::RunSession(std::string endpoint) {
  using enum kafka::ErrorCode;
  Decisions decisions;
  for (int32_t epoch = 0; epoch < 40; ++epoch) {
    const MonotonicTime asked_at = client_.Now();
    const Decisions sent = std::exchange(decisions, {});
    const kafka::ShareFetchRequest request = NextRequest(endpoint, epoch, sent);
    const auto response =
        co_await client_.SocketTo(endpoint).Call(2, request, KafkaClient::kTimeout * 2);
    if (response) client_.ExpectOneOf("ShareFetch", response->error_code, {kShareSessionNotFound});
    if (!response || response->error_code != kNone) co_return false;
    for (const auto& partition : response->responses.at(0).partitions) {
      client_.ExpectOneOf(
          "ShareFetch", partition.error_code,
          {kNotLeaderOrFollower, kUnknownTopicId, kKafkaStorageError, kCorruptMessage});
      for (const auto& [key, type] : sent) {
        if (key.partition == partition.partition_index && partition.acknowledge_error_code == kNone)
          ledger_.Confirmed(key, type, /*is_kafka=*/true);
      }
      if (partition.error_code != kNone) co_return false;
      Work(partition, asked_at, decisions);
    }
    if (request.share_acquire_mode == 1 && std::ssize(decisions) > request.max_records)
      client_.cluster().Break("a ShareFetch has got more records than its exact limit");
    co_await client_.Pause(100);
  }
  co_return true;
}

void KafkaQueueMember::Work(const kafka::ShareFetchResponse::Partition& partition,
                            MonotonicTime asked_at, Decisions& decisions) {
  std::map<int64_t, std::string> values;
  for (size_t at = 0; at < partition.records.size();) {
    const Buffer batch = partition.records.Sub(
        at, static_cast<size_t>(ParseBatchHeader(partition.records, at)->size_bytes()));
    at += batch.size();
    const absl::Status read = VisitRecords(batch, [&](const RecordView& record) {
      values[record.offset.value()] = record.value.value_or("");
    });
    if (!read.ok()) return client_.cluster().Break("a ShareFetch has got a malformed batch");
  }
  for (const auto& range : partition.acquired_records) {
    for (QueueLedger::Key key{client_.topic(), partition.partition_index, range.first_offset};
         key.offset <= range.last_offset; ++key.offset) {
      if (!values.contains(key.offset))
        return client_.cluster().Break("a ShareFetch lacks a record that it has locked");
      ledger_.Delivered(key, values[key.offset], range.delivery_count, asked_at);
      decisions[key] = ledger_.Decide(key, client_.random());
    }
  }
}

}  // namespace conclave::cluster_sim
