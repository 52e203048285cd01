#include "controller/balance/load_tracker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/testing.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/v1/health.pb.h"
#include "controller/balance/test_cluster.h"
#include "controller/core/health/health.h"
#include "gtest/gtest.h"

namespace conclave::controller {

namespace {

class LoadTrackerTest : public ::testing::Test, protected TestCluster {
 protected:
  LoadTrackerTest() {
    AddBroker(1);
    AddPartitions(1, {1}, kGiB, 1'000);
  }
  void Update(int64_t second, uint64_t seconds_running) {
    loads_.Update(metadata, Answers(seconds_running), MonotonicTime() + Duration::Seconds(second));
  }
  // Returns the freed bytes of broker 1, whose file has a delay of one day.
  uint64_t FreedAt(int64_t second, const char* cluster_delay = nullptr) {
    BrokerAnswers answers = Answers();
    v1::DescribeBrokerResponse& answer = *answers.at(BrokerId(1));
    v1::BrokerSetting& setting = *answer.add_settings();
    setting.set_key("file.delete.delay.ms");
    setting.set_value("86400000");
    if (cluster_delay != nullptr)
      (*answer.mutable_cluster_settings())[setting.key()] = cluster_delay;
    loads_.Update(metadata, answers, MonotonicTime() + Duration::Seconds(second));
    return loads_.FindDisk(Disk(1))->freed;
  }
  void MoveToBroker2() {
    AddBroker(2);
    EXPECT_EQ(FreedAt(0), 0u);
    partitions().Edit(0) = metadata_testing::PartitionOn({2});
    EXPECT_EQ(FreedAt(10), kGiB);
  }

  LoadTracker loads_;
};

TEST_F(LoadTrackerTest, TrafficIsAnAverageThatSurvivesARestartOfTheBroker) {
  for (int64_t second = 0; second <= 3'000; second += 10)
    Update(second, static_cast<uint64_t>(second));
  EXPECT_NEAR(loads_.LoadOf(IdOf(0)).traffic, 1'000, 1);
  Update(3'010, 0);
  EXPECT_NEAR(loads_.LoadOf(IdOf(0)).traffic, 970, 10);
}

TEST_F(LoadTrackerTest, KeepsTheSizeButNotTheDiskOfASilentBroker) {
  Update(0, 0);
  Stop(1, /*is_gone=*/false);
  Update(10, 0);
  EXPECT_EQ(loads_.LoadOf(IdOf(0)).bytes, kGiB);
  EXPECT_EQ(loads_.FindDisk(Disk(1)), nullptr);
}

TEST_F(LoadTrackerTest, ATieredPartitionHasTheSizeOfItsLargestReplicaAndLittleToCopy) {
  AddBroker(2);
  AddPartitions(1, {1, 2}, 9'000);
  v1::TierPointer tier;
  tier.set_owner(1);
  tier.set_end(100);
  tier.set_record_bytes(10'000);
  metadata.bucket.SetPointer(IdOf(1), tier);
  BrokerAnswers answers = Answers();
  v1::LogDescription& leader = *answers.at(BrokerId(1))->mutable_logs(1);
  leader.set_size_bytes(500);
  leader.set_log_end_offset(103);
  loads_.Update(metadata, answers, MonotonicTime());
  EXPECT_EQ(loads_.LoadOf(IdOf(1)).bytes, 9'000u);
  EXPECT_EQ(loads_.LoadOf(IdOf(1)).bytes_to_copy, 300u);
  EXPECT_EQ(loads_.LoadOf(IdOf(0)).bytes_to_copy, kGiB);
}

TEST_F(LoadTrackerTest, IgnoresLogsThatTheMetadataOrTheAnswerDoesNotExplain) {
  BrokerAnswers answers = Answers();
  v1::DescribeBrokerResponse& answer = *answers.at(BrokerId(1));
  *answer.add_logs() = answer.logs(0);
  answer.mutable_logs(0)->set_partition(-1);
  answer.mutable_logs(1)->set_directory(7);
  loads_.Update(metadata, answers, MonotonicTime());
  EXPECT_EQ(loads_.LoadOf(IdOf(0)).bytes, std::nullopt);
}

TEST_F(LoadTrackerTest, AMovedLogCountsAsFreedUntilTheBrokerDeletesItsFiles) {
  MoveToBroker2();
  EXPECT_EQ(FreedAt(86'400), kGiB);
  EXPECT_EQ(FreedAt(86'500), 0u);
}

TEST_F(LoadTrackerTest, ALowerDelayOfTheClusterAppliesToLogsThatHaveMovedAlready) {
  MoveToBroker2();
  EXPECT_EQ(FreedAt(1'000, "60000"), 0u);
}

TEST_F(LoadTrackerTest, ALongDelayDoesNotApplyToTheLogsOfAPurgedTopic) {
  MoveToBroker2();
  metadata.topics.Edit().clear();
  sizes.clear();
  EXPECT_EQ(FreedAt(1'000), 0u);
}

}  // namespace

}  // namespace conclave::controller
