#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/bucket/format/object_name.h"
#include "broker/log/segments/segment.h"
#include "broker/partition/replica/partition_reader.h"
#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "common/data/snapshot/snapshot_directory.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/fetch_methods.h"
#include "common/network/rpc/produce_methods.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/internal/tier_records.pb.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/cluster_types.pb.h"
#include "conclave/v1/fetch.pb.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/produce.pb.h"
#include "gtest/gtest.h"
#include "tests/simulation/cluster/consumer_workload.h"
#include "tests/simulation/cluster/recorder.h"
#include "tests/simulation/cluster/scenario.h"
#include "tests/simulation/controllers/quorum_workload.h"

namespace conclave::cluster_sim {
namespace {

// Topic "t" is tiered, and its disks keep no uploaded records.
class BucketScenario : public Scenario {
 protected:
  static constexpr uint64_t kReservedBytes = uint64_t{64} << 20;

  BucketScenario() : Scenario(Options()) {}
  ~BucketScenario() override { cluster_.executor().Stop(); }

  static ControlPlane::Options Options() {
    ControlPlane::Options options = OptionsOf(/*brokers=*/3, /*has_journal=*/true);
    options.retention_check_interval = Duration::Seconds(1);
    options.compaction.check_interval = Duration::Milliseconds(100);
    options.max_shards = 2;
    options.free_bytes_min = kReservedBytes;
    return options;
  }

  void SetUp() override {
    ASSERT_EQ(cluster_.CreateTopic("t", 1, 3,
                                   {{"segment.bytes", "1024"}, {"local.retention.bytes", "0"}}),
              "");
    ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return plane().WhyNotWhole().empty(); }));
    v1::SetBucketRequest bucket;
    bucket.set_url(ControlPlane::kBucketUrl);
    ASSERT_EQ(Ask(kFirstBroker, admin_methods::kSetBucket, bucket).status(), absl::OkStatus());
    SetUploadInterval(Duration::Seconds(1));
    ASSERT_EQ(cluster_.Alter("t", {{"remote.storage.enable", "true"}}), "");
  }

  void SetUploadInterval(Duration interval) {
    v1::AlterConfigsRequest request;
    request.set_resource(v1::CONFIG_RESOURCE_BROKER);
    (*request.mutable_set())["bucket.upload.interval.ms"] = std::to_string(interval.milliseconds());
    ASSERT_EQ(Ask(kFirstBroker, admin_methods::kAlterBrokerConfigs, request).status(),
              absl::OkStatus());
  }

  void SendSome() {
    for (int i = 0; i < 3 && cluster_.LeaderOf("t", 0) >= 0; ++i) {
      Send(cluster_.LeaderOf("t", 0), std::to_string(++sent_) + std::string(200, 'x'), v1::ACKS_ALL,
           Duration::Seconds(5));
    }
  }

  void StopStore() {
    plane().bucket().SetFilter([](const bucket::BucketRequest&) {
      return bucket::BucketError(bucket::Failure::kUnavailable, "the store is down");
    });
  }

  // Returns true if all replicas are in sync, and have given up all their records.
  bool IsOnlyInBucket() {
    if (open_ > 0 || !cluster_.IsWhole("t")) return false;
    for (int node = kFirstBroker; node < plane().nodes(); ++node) {
      const broker::PartitionReader log =
          plane().FindReplica(node, cluster_.IdOf("t", 0))->reader();
      if (log.local_start() < log.end()) return false;
    }
    return true;
  }

  // The consumer checks that it gets each committed record once.
  void ExpectConsumerReadsEverything() {
    ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(120), [this] { return IsOnlyInBucket(); }))
        << cluster_.violation() << cluster_.WhyNotWhole("t");
    Recorder recorder(cluster_);
    ConsumerWorkload consumer(cluster_, cluster_.random(), recorder, "t", 1);
    consumer.Start();
    EXPECT_TRUE(cluster_.RunUntil(Duration::Seconds(120), [&] { return consumer.IsAtEnd(); }))
        << cluster_.violation();
    EXPECT_EQ(consumer.skips(), 0u);
    EXPECT_GE(consumer.polled(), acknowledged_.size());
    cluster_.executor().Stop();
  }

  v1::TierPointer PointerOf(const std::string& topic) {
    return plane().ImageOf(plane().Active()).bucket().PointerOf(cluster_.IdOf(topic, 0));
  }

  // Sends records that both the disks and the bucket then have.
  void UploadAndKeep() {
    ASSERT_EQ(cluster_.Alter("t", {{"local.retention.bytes", "-1"}}), "");
    for (int i = 0; i < 5; ++i) SendSome();
    ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return PointerOf("t").end() == sent_; }));
  }

  void SwitchOff() {
    ASSERT_EQ(cluster_.Alter("t", {{"remote.storage.enable", "false"},
                                   {"remote.log.delete.on.disable", "true"},
                                   {"local.retention.bytes", "0"}}),
              "");
    cluster_.RunFor(Duration::Seconds(15));
  }

  void ReplaceDisks(const std::vector<int>& nodes) {
    for (const int node : nodes) {
      plane().Crash(node);
      plane().ReplaceDisk(node, 0);
      plane().Start(node);
      cluster_.RunFor(Duration::Seconds(10));
      ASSERT_TRUE(cluster_.RunUntil(kTimeout * 2, [this] { return cluster_.IsWhole("t"); }))
          << cluster_.violation() << cluster_.WhyNotWhole("t");
    }
  }

  // Writes to the topic "table".
  void Put(const std::string& key, size_t bytes) {
    v1::ProduceRequest request;
    request.set_acks(v1::ACKS_ALL);
    request.set_timeout_ms(10'000);
    request.add_partitions()->set_topic("table");
    request.mutable_partitions(0)->set_partition(0);
    v1::Record& record = *request.mutable_partitions(0)->add_records();
    record.set_key(key);
    record.set_value(std::string(bytes, 'x'));
    const auto response = Ask(cluster_.LeaderOf("table", 0), produce_methods::kProduce, request);
    ASSERT_EQ(response.status(), absl::OkStatus());
    ASSERT_EQ(response->partitions(0).error().code(), v1::NONE);
  }

  std::string ContentsOf(const v1::TierRange& range) {
    for (const auto& [key, bytes] : plane().bucket().objects()) {
      if (key.ends_with(range.object())) return bytes;
    }
    return "";
  }

  // Lets the next download from "t" fail with a temporary error, and pauses the broker before it
  // tries again. `cause` must make the broker start that download.
  void PauseDuringDownload(int broker, const std::function<void()>& cause) {
    bool has_arrived = false;
    const std::string topic = cluster_.IdOf("t", 0).topic.ToString();
    plane().bucket().SetFilter([&](const bucket::BucketRequest& request) {
      if (request.kind != bucket::BucketRequest::Kind::kGet ||
          request.key.find(topic) == std::string::npos)
        return absl::OkStatus();
      has_arrived = true;
      return bucket::BucketError(bucket::Failure::kUnavailable, "the store is busy");
    });
    cause();
    EXPECT_TRUE(cluster_.RunUntil(kTimeout, [&] { return has_arrived; }));
    plane().Pause(broker);
    plane().bucket().SetFilter(nullptr);
  }

  // Lets all records expire while `broker` is away, and waits until the leader has deleted the old
  // manifest.
  void DeleteObjectsWithout(int broker) {
    const v1::TierRange old_root = PointerOf("t").root();
    ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] {
      return cluster_.LeaderOf("t", 0) >= 0 && cluster_.LeaderOf("t", 0) != broker;
    }));
    ASSERT_EQ(cluster_.Alter("t", {{"retention.bytes", "0"}, {"local.retention.bytes", "0"}}), "");
    cluster_.RunFor(kTimeout);
    ASSERT_EQ(ContentsOf(old_root), "");
  }

  // The search for lost objects runs once in 15 upload intervals.
  void DelaySearch() { SetUploadInterval(Duration::Seconds(20)); }

  void LoseRoot() {
    const std::string root = PointerOf("t").root().object();
    ASSERT_EQ(std::erase_if(plane().bucket().objects(),
                            [&](const auto& object) { return object.first.ends_with(root); }),
              1u);
  }

  void LoseAllRecords() {
    std::erase_if(plane().bucket().objects(),
                  [](const auto& object) { return object.first.starts_with("topics/"); });
  }

  // Asks for the first records of "t", and does not wait for the answer.
  void FetchLater(int broker) {
    v1::FetchRequest request;
    request.add_partitions()->set_topic("t");
    CallMethod(cluster_.transport(), ControlPlane::EndpointTextOf(broker), fetch_methods::kFetch,
               request, {.deadline = cluster_.scheduler().now() + kTimeout * 4},
               cluster_.executor(), [](const absl::StatusOr<v1::FetchResponse>&) {});
  }

  // Starts a verification of the bucket. Its answer arrives in `verified_`.
  void VerifyLater(int broker) {
    CallMethod(cluster_.transport(), ControlPlane::EndpointTextOf(broker),
               admin_methods::kVerifyBucket, v1::VerifyBucketRequest(), {}, cluster_.executor(),
               [this](absl::StatusOr<v1::VerifyBucketResponse> answer) { verified_ = answer; });
  }

  bool WaitForMark(bool is_incomplete) {
    return cluster_.RunUntil(kTimeout, [&] {
      const int active = plane().Active();
      return active >= 0 &&
             plane().ImageOf(active).bucket().record().is_incomplete() == is_incomplete;
    });
  }
  bool BecomesIncomplete() { return WaitForMark(true); }
  bool BecomesComplete() { return WaitForMark(false); }

  // Removes the records from the bucket, waits until it is marked as incomplete, and restores them.
  // Returns when the first broker's check has sent its last request, which lists the damage notes.
  // The store refuses all later listings of these notes.
  void RunCheckAfterLoss() {
    SendSome();
    ASSERT_TRUE(cluster_.RunUntil(kTimeout * 4, [this] { return IsOnlyInBucket(); }));
    const auto objects = plane().bucket().objects();
    LoseAllRecords();
    ASSERT_TRUE(BecomesIncomplete());
    plane().bucket().SetFilter([this](const bucket::BucketRequest& request) {
      return request.key == "damaged" && std::exchange(has_listed_notes_, true)
                 ? bucket::BucketError(bucket::Failure::kUnavailable, "the store is busy")
                 : absl::OkStatus();
    });
    plane().bucket().objects().insert(objects.begin(), objects.end());
    ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return has_listed_notes_; }));
  }

  // Waits until the sweeps have ended, and the brokers' caches have dropped the manifest.
  void WaitForEmptyCaches() { cluster_.RunFor(Duration::Seconds(150)); }

  int sent_ = 0;
  bool has_listed_notes_ = false;
  absl::StatusOr<v1::VerifyBucketResponse> verified_;
};

TEST_P(BucketScenario, AnElectedLogWithAGapAfterTheTierDoesNotDeleteTheTier) {
  SendSome();
  ASSERT_TRUE(cluster_.RunUntil(kTimeout * 4, [this] { return IsOnlyInBucket(); }));
  const Offset uploaded(PointerOf("t").end());
  StopStore();
  for (int i = 0; i < 5; ++i) SendSome();
  cluster_.RunFor(kTimeout);
  cluster_.ExcuseLoss("t", 0);
  // The brokers stop cleanly, because their journals would fill the gap after a crash.
  for (const int node : Others(-1)) {
    plane().StopBroker(node);
    ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return !plane().IsUp(node); }));
    ASSERT_EQ(plane().DiskOf(node).RemoveFile(log::SegmentPath("data/t-0", uploaded, ".log")),
              absl::OkStatus());
  }
  plane().bucket().SetFilter(nullptr);
  for (const int node : Others(-1)) plane().Start(node);
  cluster_.RunFor(kTimeout);
  ASSERT_EQ(cluster_.ElectUncleanly("t", 0), "");
  cluster_.RunFor(kTimeout);
  EXPECT_EQ(cluster_.WhyNotWhole("t"), "");
  EXPECT_EQ(PointerOf("t").log_start(), 0);
  EXPECT_EQ(cluster_.EndOf("t", 0), uploaded);
}

TEST_P(BucketScenario, NoRecordIsLostWhileBrokersControllersAndTheStoreFail) {
  plane().bucket().SetFaults({.throttled = 0.05,
                              .lost_answer = 0.05,
                              .late = 0.05,
                              .flipped_bit = 0.02,
                              .longest_lateness = Duration::Seconds(20)});
  Random& random = cluster_.random();
  for (int round = 0; round < 20; ++round) {
    SendSome();
    cluster_.RunFor(Duration::Milliseconds(random.Between(0, 2500)));
    const int node = random.Chance(0.5) ? std::max(cluster_.LeaderOf("t", 0), 0)
                                        : static_cast<int>(random.Between(0, plane().nodes() - 1));
    random.Chance(0.5) ? plane().Crash(node) : plane().Kill(node);
    cluster_.RunFor(Duration::Milliseconds(random.Between(0, 4000)));
    SendSome();
    cluster_.RunFor(Duration::Milliseconds(random.Between(0, 3000)));
    plane().Start(node);
    ASSERT_TRUE(
        cluster_.RunUntil(kTimeout * 2, [this] { return open_ == 0 && cluster_.IsWhole("t"); }))
        << round << ": " << cluster_.violation() << cluster_.WhyNotWhole("t");
  }
  EXPECT_GT(acknowledged_.size(), 40u);
  ExpectConsumerReadsEverything();
}

TEST_P(BucketScenario, TheDisksKeepEverythingWhileTheStoreIsDown) {
  StopStore();
  for (int round = 0; round < 10; ++round) {
    SendSome();
    cluster_.RunFor(Duration::Seconds(3));
  }
  EXPECT_EQ(acknowledged_.size(), 30u);
  for (int node = kFirstBroker; node < plane().nodes(); ++node) {
    EXPECT_EQ(plane().FindReplica(node, cluster_.IdOf("t", 0))->reader().local_start(), Offset(0));
  }
  EXPECT_FALSE(Findings(v1::HEALTH_PROBLEM_BUCKET_FAILS).empty());
  plane().bucket().SetFilter(nullptr);
  ExpectConsumerReadsEverything();
}

TEST_P(BucketScenario, ADiskThatFillsUpGivesUpUploadedRecords) {
  ASSERT_EQ(cluster_.Alter("t", {{"local.retention.bytes", "-1"}}), "");
  for (int i = 0; i < 5; ++i) SendSome();
  cluster_.RunFor(Duration::Seconds(10));
  ASSERT_FALSE(IsOnlyInBucket());
  for (const int broker : Others(-1))
    plane().DiskOf(broker).SetCapacity(plane().DiskOf(broker).used_bytes() + 6 * kReservedBytes);
  ExpectConsumerReadsEverything();
}

TEST_P(BucketScenario, ALateFirstUploadBringsNoDeletedRecordsBack) {
  plane().bucket().SetFaults({.longest_delay = Duration::Seconds(3)});
  SendSome();
  cluster_.RunFor(Duration::Seconds(4));
  ASSERT_EQ(
      cluster_.Alter("t", {{"remote.storage.enable", "false"}, {"retention.bytes", "1000000"}}),
      "");
  cluster_.RunFor(Duration::Milliseconds(200));
  bool is_deleted = false;
  // With such a slow store, the upload and the deletion can take longer than one request waits.
  const std::function<void()> request_deletion = [&] {
    cluster_.DeleteRecords("t", 0, Offset(2), [&](const absl::Status& status, const auto&) {
      is_deleted = status.ok();
      if (IsRetriable(status)) request_deletion();
    });
  };
  request_deletion();
  const auto has_come_back = [&] {
    return is_deleted &&
           plane().FindReplica(cluster_.LeaderOf("t", 0), cluster_.IdOf("t", 0))->reader().start() <
               Offset(2);
  };
  EXPECT_FALSE(cluster_.RunUntil(Duration::Seconds(60), has_come_back));
  EXPECT_TRUE(is_deleted);
}

TEST_P(BucketScenario, AReplacedDiskStartsAtTheEndOfTheTierAndCanLead) {
  for (int i = 0; i < 5; ++i) SendSome();
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return IsOnlyInBucket(); }))
      << cluster_.violation();
  StopStore();
  ReplaceDisks(Others(-1));
  plane().bucket().SetFilter(nullptr);
  SendSome();
  ExpectConsumerReadsEverything();
  EXPECT_EQ(acknowledged_.size(), 18u);
}

TEST_P(BucketScenario, TheTierWinsAnUncleanElectionAndTheFormerLeaderRejoins) {
  ASSERT_EQ(cluster_.Alter("t", {{"min.insync.replicas", "1"}}), "");
  const int former = cluster_.LeaderOf("t", 0);
  const int behind = Others(former)[0];
  plane().Kill(behind);
  cluster_.RunFor(Duration::Seconds(10));
  for (int i = 0; i < 3; ++i) SendSome();
  cluster_.RunFor(Duration::Seconds(10));
  StopStore();
  for (int i = 0; i < 20; ++i) SendAndWait(former, "only on the disks");
  cluster_.RunFor(Duration::Seconds(2));
  for (const int broker : Others(behind)) plane().Kill(broker);
  plane().bucket().SetFilter(nullptr);
  plane().Start(behind);
  cluster_.RunFor(Duration::Seconds(15));
  cluster_.ExcuseLoss("t", 0);
  ASSERT_EQ(cluster_.ElectUncleanly("t", 0), "");
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return cluster_.LeaderOf("t", 0) == behind; }));
  EXPECT_EQ(cluster_.EndOf("t", 0), Offset(9));
  const LeaderEpoch former_epoch(PointerOf("t").end_epoch());
  acknowledged_.resize(9);
  // Local retention makes the new leader forget the epoch of the former one.
  for (int i = 0; i < 3; ++i) SendSome();
  cluster_.RunFor(Duration::Seconds(10));
  for (const int broker : Others(behind)) plane().Start(broker);
  ExpectWholeAndNothingLost();
  // A group that had read the lost records must still learn where they began.
  ASSERT_TRUE(cluster_.RunUntil(kTimeout * 2, [this] { return IsOnlyInBucket(); }));
  for (const int broker : Others(-1)) {
    const broker::Replica& replica = *plane().FindReplica(broker, cluster_.IdOf("t", 0));
    EXPECT_EQ(replica.reader().EndOfEpoch(former_epoch).end, Offset(9));
  }
}

TEST_P(BucketScenario, ARecoveryFromOldMetadataFindsTheRecordsThatAreOnlyInTheBucket) {
  // This metadata does not even know that the topic is tiered.
  ASSERT_EQ(cluster_.Alter("t", {{"remote.storage.enable", "false"}}), "");
  const MetadataImage old = plane().ImageOf(plane().Active());
  ASSERT_EQ(cluster_.Alter("t", {{"remote.storage.enable", "true"}}), "");
  for (int i = 0; i < 4; ++i) {
    SendSome();
    ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return IsOnlyInBucket(); }));
  }
  for (int node = 0; node < plane().nodes(); ++node) plane().Kill(node);
  plane().RecoverQuorum(0, old);
  plane().Start(0);
  control_sim::QuorumWorkload quorum(plane(), Random(1));
  quorum.Replace(1, [&quorum] { quorum.Replace(2, [] {}); });
  for (const int broker : Others(-1)) {
    ASSERT_TRUE(SnapshotDirectory(plane().DiskOf(broker), "data").MoveInto("old").ok());
    plane().Start(broker);
  }
  ExpectWholeAndNothingLost();
  ASSERT_EQ(cluster_.Alter("t", {{"remote.storage.enable", "true"}}), "");
  ExpectConsumerReadsEverything();
  EXPECT_EQ(acknowledged_.size(), 13u);
}

TEST_P(BucketScenario, ATopicThatIsSwitchedOffBecomesAnOrdinaryOne) {
  UploadAndKeep();
  SwitchOff();
  EXPECT_EQ(PointerOf("t").end(), 0);
  ReplaceDisks(Others(-1));
  ExpectWholeAndNothingLost();
}

TEST_P(BucketScenario, SwitchingOffKeepsInTheBucketWhatOnlySomeDisksHave) {
  UploadAndKeep();
  ReplaceDisks({kFirstBroker, kFirstBroker + 1});
  SwitchOff();
  ReplaceDisks({kFirstBroker + 2});
  ExpectWholeAndNothingLost();
}

TEST_P(BucketScenario, SwitchingOffDeletesWhatNoDiskHas) {
  // The invariants allow deletions only in topics with this setting.
  ASSERT_EQ(cluster_.Alter("t", {{"retention.bytes", "1000000"}}), "");
  SendSome();
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return IsOnlyInBucket(); }));
  acknowledged_.clear();
  UploadAndKeep();
  SwitchOff();
  EXPECT_EQ(PointerOf("t").log_start(), 3);
  EXPECT_EQ(PointerOf("t").end(), 3);
  ExpectWholeAndNothingLost();
}

TEST_P(BucketScenario, AShortDiskGivesUpTheSegmentsOfADeletedTopicButNotItsTier) {
  UploadAndKeep();
  for (const int broker : Others(-1))
    plane().DiskOf(broker).SetCapacity(plane().DiskOf(broker).used_bytes() + 12 * kReservedBytes);
  cluster_.RunFor(Duration::Seconds(5));
  ASSERT_EQ(cluster_.DeleteTopic("t"), "");
  cluster_.RunFor(Duration::Seconds(20));
  v1::UndeleteTopicRequest undelete;
  undelete.set_name("t");
  ASSERT_EQ(cluster_.UndeleteTopic(undelete), "");
  ExpectConsumerReadsEverything();
}

TEST_P(BucketScenario, AFetchOfASmallObjectDoesNotWaitForMinBytes) {
  for (int i = 0; i < 2; ++i) {
    SendSome();
    ASSERT_TRUE(cluster_.RunUntil(kTimeout * 4, [this] { return IsOnlyInBucket(); }));
  }
  v1::FetchRequest request;
  request.add_partitions()->set_topic("t");
  request.set_min_bytes(64 << 10);
  request.set_max_wait_ms(4'000);
  const auto begin = cluster_.scheduler().now();
  const auto response = Ask(cluster_.LeaderOf("t", 0), fetch_methods::kFetch, request);
  EXPECT_GT(response.value().partitions(0).next_offset(), 0);
  EXPECT_LT(cluster_.scheduler().now() - begin, Duration::Seconds(1));
}

TEST_P(BucketScenario, ALateUploadOfAFormerLeaderDoesNotMarkTheBucketAsIncomplete) {
  UploadAndKeep();
  WaitForEmptyCaches();
  const int leader = cluster_.LeaderOf("t", 0);
  PauseDuringDownload(leader, [this] { SendSome(); });
  DeleteObjectsWithout(leader);
  plane().Resume(leader);
  EXPECT_FALSE(BecomesIncomplete());
}

TEST_P(BucketScenario, ALateUploadForAPurgedTopicDoesNotMarkTheBucketAsIncomplete) {
  UploadAndKeep();
  WaitForEmptyCaches();
  const int leader = cluster_.LeaderOf("t", 0);
  const v1::TierRange root = PointerOf("t").root();
  PauseDuringDownload(leader, [this] { SendSome(); });
  cluster_.RunFor(Duration::Seconds(5));
  ASSERT_EQ(cluster_.PurgeTopic("t"), "");
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return ContentsOf(root).empty(); }));
  plane().Resume(leader);
  EXPECT_FALSE(BecomesIncomplete());
}

TEST_P(BucketScenario, ALateReadOfAFormerLeaderDoesNotMarkTheBucketAsIncomplete) {
  SendSome();
  ASSERT_TRUE(cluster_.RunUntil(kTimeout * 4, [this] { return IsOnlyInBucket(); }));
  const int leader = cluster_.LeaderOf("t", 0);
  PauseDuringDownload(leader, [&] { FetchLater(leader); });
  DeleteObjectsWithout(leader);
  plane().Resume(leader);
  EXPECT_FALSE(BecomesIncomplete());
}

TEST_P(BucketScenario, ASearchWithOldMetadataDoesNotMarkTheBucketAsIncomplete) {
  UploadAndKeep();
  cluster_.RunFor(Duration::Seconds(5));
  // The broker with the lowest id searches, and it still reaches the store.
  cluster_.CutOff(kFirstBroker, 0, plane().nodes());
  DeleteObjectsWithout(kFirstBroker);
  plane().wire().HealAll();
  EXPECT_FALSE(BecomesIncomplete());
}

TEST_P(BucketScenario, VerifyFindsNoLossInATopicThatIsPurgedMeanwhile) {
  UploadAndKeep();
  cluster_.RunFor(Duration::Seconds(5));
  const int broker = kFirstBroker + 1;
  PauseDuringDownload(broker, [&] { VerifyLater(broker); });
  // The broker learns of the purge before the store answers again.
  StopStore();
  plane().Resume(broker);
  ASSERT_EQ(cluster_.PurgeTopic("t"), "");
  cluster_.RunFor(Duration::Milliseconds(500));
  LoseAllRecords();
  plane().bucket().SetFilter(nullptr);
  EXPECT_FALSE(BecomesIncomplete());
  EXPECT_EQ(verified_.value().problems_size(), 0);
}

TEST_P(BucketScenario, VerifyFindsNoLossAfterAPauseOfItsBroker) {
  UploadAndKeep();
  cluster_.RunFor(Duration::Seconds(5));
  const int broker = kFirstBroker + 1;
  PauseDuringDownload(broker, [&] { VerifyLater(broker); });
  cluster_.CutOff(broker, 0, plane().nodes());
  DeleteObjectsWithout(broker);
  // The store answers before the broker gets the new metadata.
  plane().Resume(broker);
  cluster_.RunFor(Duration::Seconds(2));
  plane().wire().HealAll();
  EXPECT_FALSE(BecomesIncomplete());
  EXPECT_EQ(verified_.value().problems_size(), 0);
}

TEST_P(BucketScenario, ABrokerWithOldMetadataRefusesToVerify) {
  UploadAndKeep();
  cluster_.RunFor(Duration::Seconds(5));
  const int broker = kFirstBroker + 1;
  cluster_.CutOff(broker, 0, plane().nodes());
  DeleteObjectsWithout(broker);
  VerifyLater(broker);
  cluster_.RunFor(Duration::Seconds(11));
  plane().wire().HealAll();
  EXPECT_FALSE(BecomesIncomplete());
  EXPECT_EQ(ErrorCodeOf(verified_.status()), v1::NOT_READY) << verified_.status();
}

TEST_P(BucketScenario, VerifyFindsALostObjectWhileTheManifestChanges) {
  UploadAndKeep();
  DelaySearch();
  const int leader = cluster_.LeaderOf("t", 0);
  const int broker = Others(leader).back();
  PauseDuringDownload(broker, [&] { VerifyLater(broker); });
  // The broker still finds its old manifest, but no records.
  const auto objects = plane().bucket().objects();
  const int64_t generation = PointerOf("t").generation();
  SendSome();
  ASSERT_TRUE(
      cluster_.RunUntil(kTimeout * 2, [&] { return PointerOf("t").generation() != generation; }));
  plane().bucket().objects().insert(objects.begin(), objects.end());
  const std::string records = bucket::FolderOf(cluster_.IdOf("t", 0), bucket::ObjectKind::kRecords);
  std::erase_if(plane().bucket().objects(),
                [&](const auto& object) { return object.first.starts_with(records); });
  plane().Resume(broker);
  EXPECT_TRUE(BecomesIncomplete());
  cluster_.RunFor(Duration::Seconds(5));
  EXPECT_GT(verified_.value().problems_size(), 0);
}

TEST_P(BucketScenario, AnUploadMarksTheBucketAsIncompleteIfTheCurrentManifestIsLost) {
  UploadAndKeep();
  DelaySearch();
  WaitForEmptyCaches();
  LoseRoot();
  SendSome();
  EXPECT_TRUE(BecomesIncomplete());
}

TEST_P(BucketScenario, AReadMarksTheBucketAsIncompleteIfTheCurrentManifestIsLost) {
  SendSome();
  ASSERT_TRUE(cluster_.RunUntil(kTimeout * 4, [this] { return IsOnlyInBucket(); }));
  DelaySearch();
  LoseRoot();
  FetchLater(cluster_.LeaderOf("t", 0));
  EXPECT_TRUE(BecomesIncomplete());
}

TEST_P(BucketScenario, TheSearchMarksTheBucketAsIncompleteIfTheCurrentManifestIsLost) {
  UploadAndKeep();
  WaitForEmptyCaches();
  LoseRoot();
  EXPECT_TRUE(BecomesIncomplete());
}

TEST_P(BucketScenario, ALateCheckDoesNotClearTheMarkOfANewerLoss) {
  ASSERT_NO_FATAL_FAILURE(RunCheckAfterLoss());
  plane().Pause(kFirstBroker);
  plane().bucket().SetFilter(nullptr);
  ASSERT_TRUE(BecomesComplete());
  LoseAllRecords();
  ASSERT_TRUE(BecomesIncomplete());
  plane().Resume(kFirstBroker);
  EXPECT_FALSE(BecomesComplete());
}

TEST_P(BucketScenario, ARunningCheckDoesNotClearTheMarkAfterVerifyHasFoundDamage) {
  ASSERT_NO_FATAL_FAILURE(RunCheckAfterLoss());
  plane().Pause(kFirstBroker);
  const std::string records = bucket::FolderOf(cluster_.IdOf("t", 0), bucket::ObjectKind::kRecords);
  for (auto& [key, bytes] : plane().bucket().objects()) {
    if (key.starts_with(records)) bytes[100] ^= 1;
  }
  cluster_.RunFor(Duration::Seconds(10));
  VerifyLater(kFirstBroker + 1);
  cluster_.RunFor(Duration::Seconds(10));
  ASSERT_GT(verified_.value().problems_size(), 0);
  plane().bucket().SetFilter(nullptr);
  plane().Resume(kFirstBroker);
  EXPECT_FALSE(BecomesComplete());
}

TEST_P(BucketScenario, HealthNamesTheBucketIfAFollowerSetsRecordsAsideBecauseOfIt) {
  UploadAndKeep();
  const int follower = Others(cluster_.LeaderOf("t", 0)).back();
  plane().Kill(follower);
  ASSERT_EQ(cluster_.Alter("t", {{"local.retention.bytes", "0"}}), "");
  cluster_.RunFor(Duration::Seconds(5));
  SendSome();
  cluster_.RunFor(kTimeout);
  LoseAllRecords();
  ASSERT_TRUE(BecomesIncomplete());
  plane().Start(follower);
  cluster_.RunFor(kTimeout);
  const auto findings = Findings(v1::HEALTH_PROBLEM_RECORDS_SET_ASIDE);
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_TRUE(findings[0].cause().starts_with("either the bucket")) << findings[0].cause();
}

TEST_P(BucketScenario, ANewBackupHasTheKeysThatChangeWhileItIsWritten) {
  StopStore();
  ASSERT_EQ(cluster_.CreateTopic("table", 1, 1,
                                 {{"cleanup.policy", "compact"},
                                  {"segment.bytes", "1024"},
                                  {"min.cleanable.dirty.ratio", "0"}}),
            "");
  Put("quiet", 10);
  Put("busy key", 600);
  plane().bucket().SetFaults({.longest_delay = Duration::Seconds(3)});
  plane().bucket().SetFilter(nullptr);
  for (int i = 0; !PointerOf("table").is_backup(); ++i) {
    ASSERT_LT(i, 500) << "the backup does not end";
    Put("busy key", 600);
    cluster_.RunFor(Duration::Milliseconds(200));
  }
  constexpr size_t kChecksumBytes = 4;
  const std::string sealed = ContentsOf(PointerOf("table").root());
  v1::TierRoot root;
  ASSERT_TRUE(root.ParseFromString(sealed.substr(0, sealed.size() - kChecksumBytes)));
  std::string records;
  for (const v1::TierExtent& extent : root.extents()) records += ContentsOf(extent.contents());
  EXPECT_NE(records.find("busy key"), std::string::npos);
}

INSTANTIATE_TEST_SUITE_P(Seeds, BucketScenario, testing::Range(1, 5));

}  // namespace
}  // namespace conclave::cluster_sim
