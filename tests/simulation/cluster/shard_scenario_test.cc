#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/produce_payloads.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

using ::testing::HasSubstr;

// Collects the responses of a fetch session or a fetch stream.
class FetchResponses : public MessageHandler<v1::FetchResponse> {
 public:
  void OnMessage(v1::FetchResponse response) override { all.push_back(std::move(response)); }
  void OnClosed(absl::Status status) override { closed = ErrorCodeOf(status); }

  std::vector<v1::FetchResponse> all;
  std::optional<v1::ErrorCode> closed;
};

// One broker with two directories and four shards. The topic "t" has partitions on all of them.
class Shards : public Scenario {
 protected:
  static constexpr int kPartitions = 12;
  static constexpr int kBroker = kFirstBroker;

  Shards()
      : Scenario(ControlPlane::Options{
            .brokers = 1, .directories = 2, .min_shards = 2, .max_shards = 2}) {}
  void SetUp() override { ASSERT_EQ(cluster_.CreateTopic("t", kPartitions, 1), ""); }

  // Sends one record to each partition from `first` on.
  v1::ProduceResponse Produce(const std::string& value, int first = 0, int count = kPartitions) {
    v1::ProduceRequest request;
    request.set_acks(v1::ACKS_ALL);
    for (int i = first; i < first + count; ++i) {
      v1::ProducePartition& part = *request.add_partitions();
      part.set_topic("t");
      part.set_partition(i);
      part.add_records()->set_value(value);
    }
    return Ask(kBroker, produce_methods::kProduce, request).value_or(v1::ProduceResponse());
  }
  // Returns the partitions that accept a record.
  std::set<int> Writable() {
    std::set<int> stored;
    const v1::ProduceResponse response = Produce("v");
    for (const auto& result : response.partitions()) {
      if (result.error().code() == v1::NONE) stored.insert(result.partition());
    }
    return stored;
  }
  // The broker tolerates the failure of some syncs, such as that of a new journal file.
  bool FailSecondDisk() {
    for (int attempt = 0; attempt < 100; ++attempt) {
      plane().DiskOf(kBroker, 1).FailSync(1);
      if (Writable().size() < kPartitions) return true;
    }
    return false;
  }
  std::set<int> PartitionsOn(int disk) {
    std::set<int> found;
    for (int i = 0; i < kPartitions; ++i) {
      if (cluster_.StateOf("t", i)->DirectoryOn(BrokerId(kBroker)) ==
          plane().DisksOf(kBroker)[static_cast<size_t>(disk)].id)
        found.insert(i);
    }
    return found;
  }
  // Names the partitions from the last to the first.
  static v1::FetchRequest FetchOfAll(int32_t max_wait_ms = 5'000) {
    v1::FetchRequest request;
    request.set_max_wait_ms(max_wait_ms);
    for (int i = kPartitions; i-- > 0;) {
      request.add_partitions()->set_topic("t");
      request.mutable_partitions()->rbegin()->set_partition(i);
    }
    return request;
  }
  static std::vector<int> WithRecords(const v1::FetchResponse& response) {
    std::vector<int> partitions;
    for (const auto& result : response.partitions()) {
      if (!result.batches().empty()) partitions.push_back(result.partition());
    }
    return partitions;
  }
  template <class Request>
  auto Open(const Method<Request, v1::FetchResponse>& method, FetchResponses& responses) {
    return std::make_unique<TypedClientStream<Request, v1::FetchResponse>>(
        cluster_.transport(), ControlPlane::EndpointTextOf(kBroker), method, CallOptions(),
        cluster_.executor(), &responses);
  }
  void Restart() {
    plane().Start(kBroker);
    ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return plane().WhyNotWhole().empty(); }));
    cluster_.RunFor(Duration::Seconds(2));
  }

  static constexpr Method<v1::FetchSessionRequest, v1::FetchResponse> kSession{
      fetch_methods::kFetchSession.name};
};

TEST_P(Shards, AFetchKeepsItsOrderAndItsLimit) {
  ASSERT_EQ(Writable().size(), size_t{kPartitions});
  v1::FetchRequest request = FetchOfAll();
  EXPECT_EQ(WithRecords(*Ask(kBroker, fetch_methods::kFetch, request)),
            (std::vector{11, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1, 0}));
  request.set_max_bytes(1);
  const auto response = Ask(kBroker, fetch_methods::kFetch, request);
  EXPECT_EQ(WithRecords(*response), std::vector{11});
  for (const auto& result : response->partitions())
    EXPECT_EQ(result.next_offset(), result.partition() == 11 ? 1 : 0);
}

TEST_P(Shards, ASessionCountsTheBytesOfAllShards) {
  FetchResponses responses;
  const auto session = Open(kSession, responses);
  v1::FetchSessionRequest request;
  *request.mutable_fetch() = FetchOfAll(20'000);
  request.mutable_fetch()->set_min_bytes(3'000);
  session->Send(request);
  for (int i = 0; i < 3; ++i) {
    cluster_.RunFor(Duration::Seconds(1));
    ASSERT_TRUE(responses.all.empty());
    Produce(std::string(1'000, 'v'), i, 1);
  }
  cluster_.RunFor(Duration::Milliseconds(100));
  ASSERT_EQ(responses.all.size(), 1u);
  EXPECT_EQ(responses.all[0].partitions_size(), kPartitions);
  EXPECT_EQ(WithRecords(responses.all[0]), (std::vector{2, 1, 0}));

  v1::FetchSessionRequest next;
  next.set_incremental(true);
  for (int i = 1; i < kPartitions; ++i) *next.add_forgotten() = request.fetch().partitions(i - 1);
  session->Send(next);
  cluster_.RunFor(Duration::Milliseconds(100));
  ASSERT_EQ(responses.all.size(), 2u);
  EXPECT_EQ(responses.all[1].partitions_size(), 1);
  EXPECT_EQ(WithRecords(responses.all[1]), std::vector{0});
}

TEST_P(Shards, ASessionFindsAPartitionThatIsCreatedLater) {
  FetchResponses responses;
  const auto session = Open(kSession, responses);
  v1::FetchSessionRequest request;
  for (int i = kPartitions; i < 2 * kPartitions; ++i) {
    request.mutable_fetch()->add_partitions()->set_topic("t");
    request.mutable_fetch()->mutable_partitions()->rbegin()->set_partition(i);
  }
  session->Send(request);
  cluster_.RunFor(Duration::Seconds(1));
  ASSERT_EQ(cluster_.AddPartitions("t", 2 * kPartitions), "");
  Produce("v", kPartitions);
  request.Clear();
  request.set_incremental(true);
  session->Send(request);
  cluster_.RunFor(Duration::Seconds(1));
  ASSERT_EQ(responses.all.size(), 2u);
  EXPECT_EQ(WithRecords(responses.all[1]).size(), size_t{kPartitions});
}

TEST_P(Shards, AStreamBeginsWithAllPartitionsAndReportsAnError) {
  FetchResponses responses;
  const auto stream = Open(fetch_methods::kFetchStream, responses);
  stream->Send(FetchOfAll());
  cluster_.RunFor(Duration::Seconds(1));
  ASSERT_EQ(responses.all.size(), 1u);
  for (int i = 0; i < kPartitions; ++i)
    EXPECT_EQ(responses.all[0].partitions(i).partition(), kPartitions - 1 - i);
  Writable();
  cluster_.RunFor(Duration::Seconds(1));
  size_t received = 0;
  for (const v1::FetchResponse& response : responses.all) received += WithRecords(response).size();
  EXPECT_EQ(received, size_t{kPartitions});

  FetchResponses failed;
  v1::FetchRequest beyond = FetchOfAll();
  beyond.mutable_partitions(5)->set_offset(99);
  const auto other = Open(fetch_methods::kFetchStream, failed);
  other->Send(beyond);
  cluster_.RunFor(Duration::Seconds(1));
  ASSERT_EQ(failed.all.size(), 1u);
  EXPECT_EQ(failed.all[0].partitions(5).error().code(), v1::OFFSET_OUT_OF_RANGE);
  EXPECT_EQ(failed.closed, v1::OFFSET_OUT_OF_RANGE);
}

TEST_P(Shards, TheFirstMessageOfAStreamKeepsItsLimit) {
  Writable();
  FetchResponses responses;
  const auto stream = Open(fetch_methods::kFetchStream, responses);
  v1::FetchRequest request = FetchOfAll();
  request.set_max_bytes(1);
  stream->Send(request);
  cluster_.RunFor(Duration::Seconds(1));
  std::multiset<int> received;
  for (const v1::FetchResponse& response : responses.all) {
    ASSERT_LE(WithRecords(response).size(), 1u);
    for (const int partition : WithRecords(response)) received.insert(partition);
  }
  EXPECT_EQ(received, (std::multiset{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11}));
}

TEST_P(Shards, TheOnlyBusyPartitionOfASessionGetsTheWholeLimit) {
  for (int i = 0; i < 10; ++i) Produce(std::string(1'000, 'v'), 0, 1);
  FetchResponses responses;
  const auto session = Open(kSession, responses);
  v1::FetchSessionRequest request;
  *request.mutable_fetch() = FetchOfAll();
  request.mutable_fetch()->set_max_bytes(9'000);
  for (int round = 0; round < 2; ++round) {
    session->Send(request);
    cluster_.RunFor(Duration::Seconds(1));
  }
  ASSERT_EQ(responses.all.size(), 2u);
  // Only the first response shows which of the four shards have records.
  EXPECT_EQ(responses.all[0].partitions(kPartitions - 1).next_offset(), 2);
  EXPECT_EQ(responses.all[1].partitions(kPartitions - 1).next_offset(), 8);
}

TEST_P(Shards, TheOnlyBusyPartitionOfAStreamGetsTheWholeLimit) {
  for (int i = 0; i < 10; ++i) Produce(std::string(1'000, 'v'), 0, 1);
  FetchResponses responses;
  const auto stream = Open(fetch_methods::kFetchStream, responses);
  v1::FetchRequest request = FetchOfAll();
  request.set_max_bytes(9'000);
  stream->Send(request);
  cluster_.RunFor(Duration::Seconds(1));
  std::vector<int64_t> ends;
  for (const v1::FetchResponse& response : responses.all) {
    for (const auto& result : response.partitions()) {
      if (!result.batches().empty()) ends.push_back(result.next_offset());
    }
  }
  EXPECT_EQ(ends, (std::vector<int64_t>{8, 10}));
}

TEST_P(Shards, ATopicIsDeletedAndCreatedAgainWhileAShardIsSlow) {
  for (int round = 0; round < 3; ++round) {
    SimExecutor& slow =
        *plane().DisksOf(kBroker)[0].shard_executors[static_cast<size_t>(round % 2)];
    slow.Pause();
    cluster_.scheduler().After(Duration::Seconds(2), [&slow] { slow.Resume(); });
    ASSERT_EQ(cluster_.PurgeTopic("t"), "");
    ASSERT_EQ(cluster_.CreateTopic("t", kPartitions, 1), "");
    cluster_.RunFor(Duration::Seconds(3));
    EXPECT_EQ(Writable().size(), size_t{kPartitions});
  }
}

TEST_P(Shards, AFailedDirectoryReturnsWithItsRecords) {
  ASSERT_EQ(Writable().size(), size_t{kPartitions});
  ASSERT_TRUE(FailSecondDisk());
  cluster_.RunFor(Duration::Seconds(40));
  EXPECT_EQ(Writable(), PartitionsOn(0));
  const auto findings = Findings(v1::HEALTH_PROBLEM_BROKER_DISK);
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_THAT(findings[0].what(), HasSubstr("data2, which is offline"));

  plane().Crash(kBroker);
  plane().DisksOf(kBroker)[1].is_mounted = false;
  Restart();
  EXPECT_EQ(Writable(), PartitionsOn(0));
  plane().Kill(kBroker);
  plane().DisksOf(kBroker)[1].is_mounted = true;
  Restart();
  EXPECT_EQ(Writable().size(), size_t{kPartitions});
  for (const int partition : PartitionsOn(1))
    EXPECT_GE(cluster_.ReadAll("t", partition).size(), 2u);
}

TEST_P(Shards, AnIdleDiskThatHangsDoesNotPreventAStop) {
  cluster_.RunFor(Duration::Seconds(10));
  plane().HangDisk(kBroker, Duration::Seconds(600), 1);
  ASSERT_EQ(cluster_.CreateTopic("other", 1, 1), "");
  plane().StopBroker(kBroker);
  EXPECT_TRUE(cluster_.RunUntil(Duration::Seconds(40), [&] { return !plane().IsUp(kBroker); }));
}

TEST_P(Shards, AFrozenDiskStopsOnlyItsOwnPartitions) {
  plane().FreezeDisk(kBroker, Duration::Seconds(20), 0);
  const MonotonicTime start = cluster_.scheduler().now();
  EXPECT_EQ(Writable(), PartitionsOn(1));
  EXPECT_EQ(Writable(), PartitionsOn(1));
  EXPECT_LT(cluster_.scheduler().now() - start, Duration::Seconds(7));
  const auto described = Ask(kBroker, admin_methods::kDescribeBroker, v1::DescribeBrokerRequest());
  EXPECT_EQ(described->directories(0).state(), v1::DIRECTORY_STATE_HANGS);
  EXPECT_EQ(described->directories(1).state(), v1::DIRECTORY_STATE_ONLINE);
  cluster_.RunFor(Duration::Seconds(20));
  EXPECT_EQ(Writable().size(), size_t{kPartitions});
}

TEST_P(Shards, ABrokerEndsIfItCannotReportAFailedDirectory) {
  plane().LetFail(kBroker);
  for (int node = 0; node < ControlPlane::kControllers; ++node) plane().Kill(node);
  ASSERT_TRUE(FailSecondDisk());
  cluster_.RunFor(Duration::Seconds(25));
  EXPECT_TRUE(plane().IsUp(kBroker));
  cluster_.RunFor(Duration::Seconds(10));
  EXPECT_FALSE(plane().IsUp(kBroker));
}

INSTANTIATE_TEST_SUITE_P(Seeds, Shards, testing::Range(1, 5));

}  // namespace

}  // namespace conclave::cluster_sim
