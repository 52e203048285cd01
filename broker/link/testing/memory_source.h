#ifndef CONCLAVE_BROKER_LINK_TESTING_MEMORY_SOURCE_H_
#define CONCLAVE_BROKER_LINK_TESTING_MEMORY_SOURCE_H_

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/link/connection/source_network.h"
#include "broker/link/source/source_client.h"
#include "broker/link/testing/source_batches.h"
#include "common/base/buffer/buffer.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/time.h"
#include "common/data/kafka/frame.h"
#include "common/data/kafka/messages/api_versions.h"
#include "common/data/kafka/messages/describe_configs.h"
#include "common/data/kafka/messages/describe_share_group_offsets.h"
#include "common/data/kafka/messages/describe_transactions.h"
#include "common/data/kafka/messages/fetch.h"
#include "common/data/kafka/messages/list_groups.h"
#include "common/data/kafka/messages/list_offsets.h"
#include "common/data/kafka/messages/list_transactions.h"
#include "common/data/kafka/messages/metadata.h"
#include "common/data/kafka/messages/offset_fetch.h"
#include "common/data/kafka/messages/offset_for_leader_epoch.h"
#include "common/data/kafka/reader.h"
#include "common/network/transport/transport.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::link {

// The source of a link for unit tests: one broker that speaks Kafka's protocol in virtual time.
// Each of its topics has one partition with the same records, one for each character of `values`.
// An underscore stands for a record that compaction has removed.
class MemorySource : public SourceNetwork {
 public:
  static v1::LinkRecord Link() {
    v1::LinkRecord link;
    link.set_name("link");
    link.set_id(1);
    link.add_bootstrap("source:9092");
    link.mutable_settings()->set_acls(v1::LINK_ACLS_NONE);
    return link;
  }
  std::unique_ptr<SourceClient> NewClient() {
    return std::make_unique<SourceClient>(Link(), v1::LinkLogin(), *this, executor);
  }
  std::unique_ptr<Stream> Connect(const std::string&, const v1::LinkLogin&, Executor&,
                                  StreamHandler* handler) override {
    return std::make_unique<Connection>(*this, *handler);
  }

  SimScheduler scheduler;
  SimClock clock{scheduler};
  SimExecutor executor{scheduler, clock};
  std::vector<std::string> topics = {"t"};
  std::string values;
  int64_t log_start = 0;
  int32_t leader_epoch = 0;
  // The leader epoch with which all groups have committed.
  int32_t epoch_of_commits = 0;
  // The end of leader epoch 0; -1 if it is unknown.
  int64_t end_of_first_epoch = -1;
  // The offset that each group has committed in the first topic.
  std::map<std::string, int64_t> groups;
  std::string metadata_of_commits;
  // The share groups, which have finished the first topic, with their topics for dead letters.
  // nullopt: the link may not read the group's settings.
  std::map<std::string, std::optional<std::string>> queues;
  // The state of each transactional id. All of them have producer 7 with epoch 1.
  std::map<std::string, std::string> transactions;

 private:
  struct Connection : Stream {
    Connection(MemorySource& source, StreamHandler& handler) : source(source), handler(handler) {}
    void Send(Buffer frame) override {
      source.executor.PostAfter(Duration::Milliseconds(20), lifetime.Guard([this, frame] {
        handler.OnMessage(source.Serve(frame));
      }));
    }
    size_t pending_bytes() const override { return 0; }
    void SetReading(bool) override {}

    MemorySource& source;
    StreamHandler& handler;
    Lifetime lifetime;
  };

  Buffer Serve(const Buffer& frame) const {
    kafka::Reader in(frame);
    kafka::RequestHeader header;
    EXPECT_TRUE(kafka::ReadRequestHeader(in, header).ok());
    Buffer answer;
    const auto serve = [&]<class Request>(Request request) {
      typename Request::Response response;
      if (header.api_key != static_cast<int16_t>(response.kKey)) return false;
      EXPECT_TRUE(kafka::ReadMessage(in, header.api_version, request).ok());
      Answer(request, response);
      answer = kafka::WriteResponse(header.api_version, header.correlation_id, response);
      return true;
    };
    EXPECT_TRUE(serve(kafka::ApiVersionsRequest()) || serve(kafka::MetadataRequest()) ||
                serve(kafka::ListOffsetsRequest()) || serve(kafka::FetchRequest()) ||
                serve(kafka::DescribeConfigsRequest()) || serve(kafka::ListGroupsRequest()) ||
                serve(kafka::OffsetFetchRequest()) || serve(kafka::OffsetForLeaderEpochRequest()) ||
                serve(kafka::ListTransactionsRequest()) ||
                serve(kafka::DescribeShareGroupOffsetsRequest()) ||
                serve(kafka::DescribeTransactionsRequest()))
        << header.api_key;
    return answer;
  }
  void Answer(const kafka::ApiVersionsRequest&, kafka::ApiVersionsResponse& response) const {
    for (int16_t key = 0; key < 67; ++key) response.api_keys.push_back({key, 0, 12});
    response.api_keys.push_back(
        {static_cast<int16_t>(kafka::ApiKey::kDescribeShareGroupOffsets), 0, 1});
  }
  void Answer(const kafka::MetadataRequest&, kafka::MetadataResponse& response) const {
    response.cluster_id = "source";
    response.brokers.emplace_back().host = "source";
    response.brokers[0].port = 9092;
    for (const std::string& name : topics) {
      response.topics.emplace_back().name = name;
      response.topics.back().partitions.emplace_back().leader_epoch = leader_epoch;
    }
  }
  void Answer(const kafka::ListOffsetsRequest& request,
              kafka::ListOffsetsResponse& response) const {
    for (const auto& topic : request.topics) {
      response.topics.emplace_back().name = topic.name;
      response.topics.back().partitions.emplace_back().offset =
          topic.partitions[0].timestamp == -2 ? log_start : std::ssize(values);
    }
  }
  void Answer(const kafka::FetchRequest& request, kafka::FetchResponse& response) const {
    const auto& asked = request.topics[0].partitions[0];
    response.responses.emplace_back().topic = request.topics[0].topic;
    auto& partition = response.responses[0].partitions.emplace_back();
    partition.log_start_offset = log_start;
    partition.last_stable_offset = partition.high_watermark = std::ssize(values);
    if (asked.current_leader_epoch != leader_epoch)
      partition.error_code = kafka::ErrorCode::kFencedLeaderEpoch;
    for (int64_t at = std::max(asked.fetch_offset, log_start); at < std::ssize(values); ++at) {
      const std::string value = values.substr(static_cast<size_t>(at), 1);
      if (value != "_") partition.records.Append(BatchOfValues(at, value).bytes);
    }
  }
  void Answer(const kafka::DescribeConfigsRequest& request,
              kafka::DescribeConfigsResponse& response) const {
    for (const auto& each : request.resources) {
      auto& result = response.results.emplace_back();
      result.resource_name = each.resource_name;
      if (const auto queue = queues.find(each.resource_name); queue != queues.end()) {
        constexpr int8_t kSetForGroup = 8;
        if (!queue->second) result.error_code = kafka::ErrorCode::kGroupAuthorizationFailed;
        result.configs.emplace_back().name = "errors.deadletterqueue.topic.name";
        result.configs.back().value = queue->second;
        result.configs.back().config_source = kSetForGroup;
        continue;
      }
      for (const auto& [key, value] :
           {std::pair("cleanup.policy", "delete"), std::pair("retention.ms", "-1"),
            std::pair("retention.bytes", "-1")}) {
        result.configs.emplace_back().name = key;
        result.configs.back().value = value;
      }
    }
  }
  void Answer(const kafka::ListGroupsRequest&, kafka::ListGroupsResponse& response) const {
    for (const auto& [name, offset] : groups) {
      response.groups.emplace_back().group_id = name;
      response.groups.back().group_state = "Empty";
    }
    for (const auto& [name, dead_letter_topic] : queues) {
      response.groups.emplace_back().group_id = name;
      response.groups.back().group_state = "Empty";
      response.groups.back().protocol_type = "share";
    }
  }
  void Answer(const kafka::DescribeShareGroupOffsetsRequest&,
              kafka::DescribeShareGroupOffsetsResponse& response) const {
    auto& topic = response.groups.emplace_back().topics.emplace_back();
    topic.topic_name = topics[0];
    topic.partitions.emplace_back().start_offset = std::ssize(values);
    topic.partitions[0].lag = 0;
  }
  void Answer(const kafka::OffsetFetchRequest& request,
              kafka::OffsetFetchResponse& response) const {
    response.topics.emplace_back().name = topics[0];
    response.topics[0].partitions.emplace_back().committed_offset = groups.at(request.group_id);
    response.topics[0].partitions[0].committed_leader_epoch = epoch_of_commits;
    response.topics[0].partitions[0].metadata = metadata_of_commits;
  }
  void Answer(const kafka::OffsetForLeaderEpochRequest&,
              kafka::OffsetForLeaderEpochResponse& response) const {
    response.topics.emplace_back().topic = topics[0];
    response.topics[0].partitions.emplace_back().end_offset = end_of_first_epoch;
  }
  void Answer(const kafka::ListTransactionsRequest&,
              kafka::ListTransactionsResponse& response) const {
    for (const auto& [id, state] : transactions)
      response.transaction_states.emplace_back().transactional_id = id;
  }
  void Answer(const kafka::DescribeTransactionsRequest& request,
              kafka::DescribeTransactionsResponse& response) const {
    for (const std::string& id : request.transactional_ids)
      response.transaction_states.push_back(
          {.transactional_id = id,
           .transaction_state = transactions.contains(id) ? transactions.at(id) : "",
           .producer_id = 7,
           .producer_epoch = 1});
  }
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_TESTING_MEMORY_SOURCE_H_
