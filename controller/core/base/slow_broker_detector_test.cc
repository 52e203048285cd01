#include "controller/core/base/slow_broker_detector.h"

#include <gtest/gtest.h>

#include <cstdint>

#include "common/data/feature/release.h"

namespace conclave::controller {
namespace {

class SlowBrokerDetectorTest : public testing::Test {
 protected:
  SlowBrokerDetectorTest() {
    v1::MetadataBatch batch;
    auto& level = *batch.add_records()->mutable_feature_level();
    level.set_feature_level(kDemotionLevel);
    level.set_required_level(kDemotionLevel);
    for (int id = 0; id < kCount; ++id) {
      const Broker broker{BrokerId(id),   IncarnationId::FromRandom(1, 1),
                          BrokerEpoch(1), "host:1",
                          {{DiskOf(id)}}, ""};
      *batch.add_records()->mutable_register_broker() = ToRegistration(broker);
      auto& change = *batch.add_records()->mutable_broker_change();
      change.set_broker_id(id);
      change.set_broker_epoch(1);
      change.set_fenced(false);
      reports_[id].add_shards()->set_directory_id(DiskOf(id).ToBytes());
      reports_[id].mutable_shards(0)->set_sync_ms(1);
    }
    EXPECT_EQ(image_.Apply({LogIndex(1), Term(1)}, batch), absl::OkStatus());
  }
  static DirectoryId DiskOf(int broker) {
    return DirectoryId::FromRandom(7, static_cast<uint64_t>(broker) + 1);
  }

  // Returns the ids of the brokers that are demoted after this time.
  std::string After(int seconds) {
    for (; seconds > 0; --seconds) {
      now_ = now_ + Duration::Seconds(1);
      for (const auto& [id, broker] : image_.brokers())
        detector_.Observe(image_, broker, reports_[id.value()], now_);
    }
    std::string demoted;
    for (int id = 0; id < kCount; ++id)
      demoted += detector_.VerdictOn(DiskOf(id)).is_demoted ? std::to_string(id) : "";
    return demoted;
  }
  void AddFollower(int leader, int follower, uint32_t ms) {
    auto& added = *reports_[leader].add_followers();
    added.set_directory_id(DiskOf(follower).ToBytes());
    added.set_acknowledgement_ms(ms);
  }

  static constexpr int kCount = 5;
  MetadataImage image_;
  v1::DelayReport reports_[kCount];
  MonotonicTime now_;
  SlowBrokerDetector detector_;
};

TEST_F(SlowBrokerDetectorTest, ARelapseDoublesTheRecoveryTime) {
  for (const int recovery : {60, 120, 240}) {
    reports_[2].mutable_shards(0)->set_sync_ms(80);
    EXPECT_EQ(After(5), "");
    EXPECT_EQ(After(1), "2");
    reports_[2].mutable_shards(0)->set_sync_ms(1);
    EXPECT_EQ(After(recovery), "2");
    EXPECT_EQ(After(1), "");
  }
}

TEST_F(SlowBrokerDetectorTest, DemotesOnlyOneOfTwoSlowBrokers) {
  for (const int id : {2, 3}) reports_[id].set_response_ms(300);
  EXPECT_EQ(After(20), "2");
  EXPECT_NE(detector_.VerdictOn(DiskOf(3)).evidence, "");
  detector_.SetConfig({.min_delay = Duration()});
  EXPECT_EQ(After(1), "");
}

TEST_F(SlowBrokerDetectorTest, DemotesNobodyWhileAllDisksStallInTurns) {
  for (int second = 0; second < 20; ++second) {
    for (int id = 0; id < kCount; ++id)
      reports_[id].mutable_shards(0)->set_sync_ms(id == 4 || id % 3 == second % 3 ? 300 : 1);
    EXPECT_EQ(After(1), "");
  }
  for (int id = 0; id < 4; ++id) reports_[id].mutable_shards(0)->set_sync_ms(1);
  EXPECT_EQ(After(9), "4");
}

TEST_F(SlowBrokerDetectorTest, DemotesADiskWithLongStallsUnlessAllDisksHaveThem) {
  const auto stall_repeatedly = [this](int brokers) {
    for (int second = 0; second < 60; ++second) {
      for (int id = 0; id < brokers; ++id) {
        v1::DelayReport::Shard& shard = *reports_[id].mutable_shards(0);
        shard.set_sync_ms(second % 6 == 3 ? 4000 : 1);
        if (second % 6 < 3) shard.clear_sync_ms();
      }
      After(1);
    }
    return After(0);
  };
  EXPECT_EQ(stall_repeatedly(kCount), "");
  EXPECT_EQ(stall_repeatedly(1), "0");
}

TEST_F(SlowBrokerDetectorTest, ARecoveredBrokerGivesWayToASlowOne) {
  reports_[2].set_response_ms(500);
  EXPECT_EQ(After(10), "2");
  reports_[2].set_response_ms(1);
  reports_[3].set_response_ms(600);
  EXPECT_EQ(After(16), "3");
}

TEST_F(SlowBrokerDetectorTest, SparesTheBusiestBroker) {
  reports_[2].set_response_ms(300);
  reports_[2].mutable_shards(0)->set_client_bytes(50 << 20);
  EXPECT_EQ(After(20), "");
  EXPECT_NE(detector_.VerdictOn(DiskOf(2)).evidence, "");
  reports_[2].mutable_shards(0)->set_client_bytes(2 << 20);
  EXPECT_EQ(After(20), "2");
}

TEST_F(SlowBrokerDetectorTest, ASlowLeaderCannotBlameItsFollowers) {
  for (const int follower : {1, 2}) AddFollower(0, follower, 300);
  EXPECT_EQ(After(20), "");
  AddFollower(1, 0, 300);
  AddFollower(1, 2, 2);
  EXPECT_EQ(After(20), "0");
}

TEST_F(SlowBrokerDetectorTest, FurtherSlowBrokersEndADemotionOnlyIfTheyAreMuchSlower) {
  reports_[2].set_response_ms(100);
  EXPECT_EQ(After(20), "2");
  for (const int id : {3, 4}) reports_[id].set_response_ms(100);
  EXPECT_EQ(After(200), "2");
  EXPECT_NE(detector_.VerdictOn(DiskOf(3)).evidence, "");
  reports_[3].set_response_ms(3000);
  EXPECT_EQ(After(20), "3");
}

TEST_F(SlowBrokerDetectorTest, ComparesOnlyAcknowledgementsOfTheSameKind) {
  AddFollower(0, 1, 11);
  reports_[0].mutable_followers(0)->set_without_sync(true);
  AddFollower(0, 2, 95);
  EXPECT_EQ(After(20), "");
  reports_[0].mutable_followers(1)->set_without_sync(true);
  EXPECT_EQ(After(20), "2");
}

}  // namespace
}  // namespace conclave::controller
