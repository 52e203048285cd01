#include <algorithm>
#include <string>

#include "absl/status/status.h"
#include "broker/partition/replica/partition_reader.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/rpc/admin_methods.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/metadata_records.pb.h"
#include "conclave/v1/produce.pb.h"
#include "gtest/gtest.h"
#include "tests/simulation/cluster/consumer_workload.h"
#include "tests/simulation/cluster/recorder.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

// Topic "t" is tiered, and its disks keep no uploaded records.
class BucketScenario : public Scenario {
 protected:
  BucketScenario() : Scenario(Options()) {}
  ~BucketScenario() override { cluster_.executor().Stop(); }

  static ControlPlane::Options Options() {
    ControlPlane::Options options = OptionsOf(/*brokers=*/3, /*has_journal=*/true);
    options.retention_check_interval = Duration::Seconds(1);
    options.max_shards = 2;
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
    v1::AlterConfigsRequest interval;
    interval.set_resource(v1::CONFIG_RESOURCE_BROKER);
    (*interval.mutable_set())["bucket.upload.interval.ms"] = "1000";
    ASSERT_EQ(Ask(kFirstBroker, admin_methods::kAlterBrokerConfigs, interval).status(),
              absl::OkStatus());
    ASSERT_EQ(cluster_.Alter("t", {{"remote.storage.enable", "true"}}), "");
  }

  void SendSome() {
    for (int i = 0; i < 3 && cluster_.LeaderOf("t", 0) >= 0; ++i) {
      Send(cluster_.LeaderOf("t", 0), std::to_string(++sent_) + std::string(200, 'x'), v1::ACKS_ALL,
           Duration::Seconds(5));
    }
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

  int sent_ = 0;
};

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
  plane().bucket().SetFilter([](const bucket::BucketRequest&) {
    return bucket::BucketError(bucket::Failure::kUnavailable, "the store is down");
  });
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

TEST_P(BucketScenario, AReplacedDiskStartsAtTheEndOfTheTierAndCanLead) {
  for (int i = 0; i < 5; ++i) SendSome();
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return IsOnlyInBucket(); }))
      << cluster_.violation();
  for (int node = kFirstBroker; node < plane().nodes(); ++node) {
    plane().Crash(node);
    plane().ReplaceDisk(node, 0);
    plane().Start(node);
    cluster_.RunFor(Duration::Seconds(10));
    ASSERT_TRUE(cluster_.RunUntil(kTimeout * 2, [this] { return cluster_.IsWhole("t"); }))
        << cluster_.violation() << cluster_.WhyNotWhole("t");
  }
  SendSome();
  ExpectConsumerReadsEverything();
  EXPECT_EQ(acknowledged_.size(), 18u);
}

INSTANTIATE_TEST_SUITE_P(Seeds, BucketScenario, testing::Range(1, 5));

}  // namespace
}  // namespace conclave::cluster_sim
