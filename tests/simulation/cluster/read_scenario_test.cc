// Consumers in simulated clusters. docs/simulation.md lists the numbered cases.
#include <gtest/gtest.h>

#include <functional>
#include <list>
#include <optional>
#include <string>

#include "common/base/error/error.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/method.h"
#include "conclave/v1/fetch.pb.h"
#include "conclave/v1/group.pb.h"
#include "tests/history/check.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/cluster/consumer_workload.h"
#include "tests/simulation/cluster/recorder.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

class ReadScenario : public Scenario {
 protected:
  // Returns the first answer of the leader, without retries.
  v1::ListOffsetsResult Latest(int leader) {
    v1::ListOffsetsRequest request;
    v1::ListOffsetsPartition* asked = request.add_partitions();
    asked->set_topic("t");
    asked->set_spec(v1::OFFSET_SPEC_LATEST);
    std::optional<absl::StatusOr<v1::ListOffsetsResponse>> answer;
    CallMethod(
        cluster_.transport(), ControlPlane::EndpointTextOf(leader), fetch_methods::kListOffsets,
        request, {.deadline = cluster_.scheduler().now() + kTimeout}, cluster_.executor(),
        [&](absl::StatusOr<v1::ListOffsetsResponse> response) { answer = std::move(response); });
    EXPECT_TRUE(cluster_.RunUntil(kTimeout * 2, [&] { return answer.has_value(); }));
    if (!answer || !answer->ok()) return {};
    return (*answer)->partitions(0);
  }
};

// R36 (sarama#1181): a consumer at the end of the log, without a reset policy, while the leader is
// killed fifty times. An error OFFSET_OUT_OF_RANGE would fail its poll, and a jump of its position
// would fail the test.
TEST_P(ReadScenario, R36AConsumerKeepsItsPositionWhileFiftyLeadersAreKilled) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  Recorder recorder(cluster_);
  ConsumerWorkload consumer(cluster_, cluster_.random(), recorder, "t", 1);
  consumer.Start();
  for (int round = 0; round < 50; ++round) {
    const int leader = cluster_.LeaderOf("t", 0);
    ASSERT_GE(leader, 0);
    for (int i = 0; i < 3; ++i) {
      Send(leader, std::to_string(round) + ":" + std::to_string(i), v1::ACKS_ALL,
           Duration::Seconds(5));
    }
    // Kills the leader while records are being appended, committed or polled.
    cluster_.RunFor(Duration::Microseconds(cluster_.random().Between(0, 20'000)));
    if (cluster_.random().Chance(0.5)) {
      plane().Crash(leader);
    } else {
      plane().Kill(leader);
    }
    ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return cluster_.LeaderOf("t", 0) >= 0; }))
        << cluster_.violation();
    plane().Start(leader);
    ASSERT_TRUE(
        cluster_.RunUntil(kTimeout * 2, [this] { return open_ == 0 && cluster_.IsWhole("t"); }))
        << round << ": " << cluster_.violation() << plane().WhyNotWhole();
  }
  ExpectWholeAndNothingLost();
  EXPECT_TRUE(cluster_.RunUntil(kTimeout, [&] { return consumer.IsAtEnd(); }))
      << cluster_.violation();
  recorder.RecordEnd("t", 1);
  for (const auto& [rule, times] : history::Check(recorder.history()).counts) {
    EXPECT_EQ(rule, 5) << "of sends nothing is recorded, all else holds";
  }
  EXPECT_GT(acknowledged_.size(), 20u);
  cluster_.executor().Stop();
}

// KIP-207: a new leader does not know yet which records are committed. It must not return the end
// of the log before that, because it could be lower than the previous leader's.
TEST_P(ReadScenario, ANewLeaderReturnsNoEndOffsetBeforeItKnowsTheCommittedRecords) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  for (int i = 0; i < 5; ++i) SendAndWait(leader, "v" + std::to_string(i));
  EXPECT_EQ(Latest(leader).offset(), 5);
  // The last record is on the followers, but they have not received the new high watermark, and
  // will not receive it from this leader.
  Send(leader, "v5");
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return acknowledged_.size() == 6; }));
  plane().Crash(leader);
  int64_t least = 6;
  bool told = false;
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return cluster_.LeaderOf("t", 0) >= 0; }));
  for (int i = 0; i < 200 && !told; ++i) {
    const int next = cluster_.LeaderOf("t", 0);
    if (next < 0) {
      cluster_.RunFor(Duration::Milliseconds(1));
      continue;
    }
    const v1::ListOffsetsResult latest = Latest(next);
    if (latest.error().code() == v1::OFFSET_NOT_AVAILABLE) continue;
    ASSERT_EQ(latest.error().code(), v1::NONE) << latest.error().message();
    EXPECT_GE(latest.offset(), least);
    told = true;
  }
  EXPECT_TRUE(told);
  plane().Start(leader);
  ExpectWholeAndNothingLost();
}

class CommittedReadScenario : public Scenario {
 protected:
  template <class Request, class Response>
  absl::StatusOr<Response> Call(int broker, const Method<Request, Response>& method,
                                const Request& request) {
    std::optional<absl::StatusOr<Response>> answer;
    CallMethod(cluster_.transport(), ControlPlane::EndpointTextOf(broker), method, request,
               {.deadline = cluster_.scheduler().now() + kTimeout}, cluster_.executor(),
               [&](absl::StatusOr<Response> response) { answer = std::move(response); });
    EXPECT_TRUE(cluster_.RunUntil(kTimeout * 2, [&] { return answer.has_value(); }));
    return answer ? *std::move(answer) : absl::StatusOr<Response>(absl::UnknownError("no answer"));
  }

  absl::Status Commit(int broker, int64_t offset) {
    v1::CommitOffsetsRequest request;
    request.set_group("g");
    request.set_member_epoch(-1);
    v1::OffsetCommit* commit = request.add_offsets();
    commit->set_topic("t");
    commit->set_offset(offset);
    const auto answer = Call<v1::CommitOffsetsRequest, v1::CommitOffsetsResponse>(
        broker, group_methods::kCommitOffsets, request);
    return answer.ok() ? StatusFromError(answer->offsets(0).error()) : answer.status();
  }

  absl::StatusOr<int64_t> Committed(int broker) {
    v1::FetchOffsetsRequest request;
    request.set_group("g");
    v1::GroupTopicPartitions* topic = request.add_topics();
    topic->set_topic("t");
    topic->add_partitions(0);
    const auto answer = Call<v1::FetchOffsetsRequest, v1::FetchOffsetsResponse>(
        broker, group_methods::kFetchOffsets, request);
    if (!answer.ok()) return answer.status();
    if (answer->offsets(0).error().code() != v1::NONE) {
      return StatusFromError(answer->offsets(0).error());
    }
    return answer->offsets(0).offset();
  }

  // Asks all brokers until one commits, and returns that broker.
  int CommitAnywhere(int64_t offset, int but = -1) {
    const MonotonicTime until = cluster_.scheduler().now() + kTimeout * 2;
    while (cluster_.scheduler().now() < until) {
      for (int broker = kFirstBroker; broker < plane().nodes(); ++broker) {
        if (broker != but && plane().IsUp(broker) && Commit(broker, offset).ok()) return broker;
      }
      cluster_.RunFor(Duration::Milliseconds(100));
    }
    return -1;
  }

  // Returns the partition with the group's records.
  int PartitionOfGroup(int coordinator) {
    for (int partition = 0; partition < 50; ++partition) {
      const PartitionId id = cluster_.IdOf("__consumer_offsets", partition);
      const broker::Replica* replica = plane().FindReplica(coordinator, id);
      if (replica->log().log_end() > Offset(0)) return partition;
    }
    return -1;
  }
};

// R6 for committed offsets: the coordinator is the only in-sync replica, so no other replica must
// confirm a write. While it is cut off, the eligible replicas (KIP-966) can elect another
// coordinator, which commits.
TEST_P(CommittedReadScenario, R6ADeposedCoordinatorAloneInTheIsrReturnsNoCommittedOffsets) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int coordinator = CommitAnywhere(1);
  ASSERT_GE(coordinator, 0);
  EXPECT_EQ(*Committed(coordinator), 1);
  const int partition = PartitionOfGroup(coordinator);
  ASSERT_GE(partition, 0);
  // The partition as the coordinator sees it.
  const PartitionId id = cluster_.IdOf("__consumer_offsets", partition);
  const auto state = [&] { return plane().ImageOf(coordinator).FindPartition(id); };
  for (const int other : Others(coordinator)) plane().Crash(other);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
    return state() != nullptr && state()->isr.size() == 1 && !state()->elr.empty();
  }));
  for (int node = 0; node < plane().nodes(); ++node) {
    if (node == coordinator) continue;
    plane().wire().CutBothWays(ControlPlane::NameOf(coordinator), ControlPlane::NameOf(node));
  }
  for (const int other : Others(coordinator)) plane().Start(other);
  ASSERT_GE(CommitAnywhere(2, coordinator), 0) << cluster_.violation();
  const auto read = Committed(coordinator);
  ASSERT_FALSE(read.ok()) << "it reads " << *read << " after 2 was committed";
  // The second error follows after a session timeout.
  EXPECT_TRUE(ErrorCodeOf(read.status()) == v1::NOT_ENOUGH_REPLICAS ||
              ErrorCodeOf(read.status()) == v1::COORDINATOR_NOT_AVAILABLE)
      << read.status();
  plane().wire().HealAll();
  ASSERT_TRUE(cluster_.RunUntil(kTimeout * 2, [&] { return cluster_.IsWhole("t"); }));
  EXPECT_GE(CommitAnywhere(3), 0);
}

// R6 for committed offsets: a move replaces a coordinator that is cut off, but still has its lease.
TEST_P(CommittedReadScenario, R6ACoordinatorThatHasMissedItsMoveReturnsNoCommittedOffsets) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int coordinator = CommitAnywhere(1);
  ASSERT_GE(coordinator, 0);
  v1::ReassignPartitionsRequest move;
  move.set_topic("__consumer_offsets");
  move.add_partitions(PartitionOfGroup(coordinator));
  for (const int other : Others(coordinator)) move.add_brokers(other);
  for (int node = 0; node < plane().nodes(); ++node) {
    if (node == coordinator) continue;
    plane().wire().CutBothWays(ControlPlane::NameOf(coordinator), ControlPlane::NameOf(node));
  }
  ASSERT_EQ(cluster_.Reassign(move), "");
  ASSERT_GE(CommitAnywhere(2, coordinator), 0) << cluster_.violation();
  const auto read = Committed(coordinator);
  EXPECT_FALSE(read.ok()) << "it reads " << *read << " after 2 was committed";
  plane().wire().HealAll();
  ASSERT_TRUE(cluster_.RunUntil(kTimeout * 2, [&] { return cluster_.IsWhole("t"); }));
}

// The brokers keep no records in memory, so all followers and consumers need the files.
class SlowReadScenario : public Scenario {
 protected:
  SlowReadScenario() : Scenario(WithoutTail()) {}

  static ControlPlane::Options WithoutTail() {
    ControlPlane::Options options = OptionsOf(/*brokers=*/3, /*has_journal=*/true);
    options.tail_bytes = 0;
    options.disks.min = Duration::Milliseconds(10);
    options.disks.max = Duration::Milliseconds(20);
    return options;
  }
};

TEST_P(SlowReadScenario, AFollowerJoinsTheIsrAlthoughManyConsumersReadFromFiles) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3, {{"flush.policy", "replicated"}}), "");
  const int leader = cluster_.LeaderOf("t", 0);
  // Each consumer has its own connection, and reads the first record again and again.
  std::list<ClientHost> consumers;
  v1::FetchRequest request;
  request.add_partitions()->set_topic("t");
  request.set_max_bytes(1);
  const std::function<void(ClientHost&)> fetch = [&](ClientHost& host) {
    CallMethod(host.transport(), ControlPlane::EndpointTextOf(leader), fetch_methods::kFetch,
               request, {.deadline = cluster_.scheduler().now() + kTimeout}, host.executor(),
               [&fetch, &host](absl::StatusOr<v1::FetchResponse>) { fetch(host); });
  };
  for (int i = 0; i < 20; ++i) {
    fetch(consumers.emplace_back(cluster_.scheduler(), plane().network(),
                                 "consumer-" + std::to_string(i)));
  }
  int sent = 0;
  const auto send_until = [&](bool is_whole) {
    for (int i = 0; i < 5000 && cluster_.IsWhole("t") != is_whole; ++i) {
      Send(leader, std::to_string(sent++));
      cluster_.RunFor(Duration::Milliseconds(2));
    }
    return cluster_.IsWhole("t") == is_whole;
  };
  plane().Kill(Others(leader).front());
  ASSERT_TRUE(send_until(/*is_whole=*/false));
  plane().Start(Others(leader).front());
  EXPECT_TRUE(send_until(/*is_whole=*/true)) << cluster_.DescribeReplicas("t", 0);
  cluster_.executor().Stop();
}

// No request waits for a sync here, so only the reads for the followers show the hang.
TEST_P(SlowReadScenario, ALeaderWhoseReadsHangHandsOver) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3, {{"flush.policy", "replicated"}}), "");
  const int hanging = cluster_.LeaderOf("t", 0);
  SendAndWait(hanging, "before");
  cluster_.RunFor(Duration::Seconds(2));
  plane().HangDisk(hanging, Duration::Seconds(40));
  Send(hanging, "during");
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(10), [&] {
    const int leader = cluster_.LeaderOf("t", 0);
    return leader >= 0 && leader != hanging;
  }));
  ExpectWholeAndNothingLost();
}

INSTANTIATE_TEST_SUITE_P(Seeds, SlowReadScenario, testing::Range(1, 3));
INSTANTIATE_TEST_SUITE_P(Seeds, CommittedReadScenario, testing::Range(1, 7));
INSTANTIATE_TEST_SUITE_P(Seeds, ReadScenario, testing::Range(1, 7));

}  // namespace
}  // namespace conclave::cluster_sim
