// The disk of a leader fails while a producer sends records. Two healthy replicas remain, so every
// record must be acknowledged once in spite of the error.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>

#include "client/producer/producer.h"
#include "common/base/error/error.h"
#include "tests/simulation/cluster/client_host.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

constexpr int kRecordsPerDiskFailure = 400;

class DiskFailureScenario : public Scenario {
 protected:
  ~DiskFailureScenario() override {
    host_.executor().Stop();
    producer_.reset();
  }

  void SendOne(int number) {
    client::ProducerRecord record;
    record.topic = "t";
    record.value = "v" + std::to_string(number);
    const absl::Status taken =
        producer_->Send(record, [this, number](const client::Delivery& delivery) {
          EXPECT_TRUE(delivery.status.ok()) << number << ": " << delivery.status;
          ++delivered_;
          if (!delivery.status.ok()) return;
          acknowledged_.push_back("v" + std::to_string(number));
          cluster_.Acknowledged("t", 0, delivery.offset);
        });
    EXPECT_TRUE(taken.ok()) << taken;
  }

  // `survives`: whether the broker is expected to keep running after the failure.
  void ExpectEveryRecordAcknowledged(const std::function<void(int leader)>& fail, bool survives) {
    ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
    client::ProducerOptions options;
    options.bootstrap = plane().BrokerEndpoints();
    producer_ = std::make_unique<client::Producer>(options, host_.transport(), host_.executor(),
                                                   Random(GetParam()));
    const int leader = cluster_.LeaderOf("t", 0);
    for (int i = 0; i < kRecordsPerDiskFailure; ++i) {
      host_.executor().PostAfter(Duration::Milliseconds(5) * i, [this, i] { SendOne(i); });
    }
    cluster_.RunFor(Duration::Milliseconds(cluster_.random().Between(100, 1500)));
    plane().LetFail(leader);
    fail(leader);
    ASSERT_TRUE(cluster_.RunUntil(kTimeout * 2, [this] {
      return delivered_ == kRecordsPerDiskFailure;
    })) << delivered_;
    EXPECT_EQ(plane().IsUp(leader), survives);
    if (!plane().IsUp(leader)) plane().Start(leader);
    ExpectWholeAndNothingLost();
  }

  ClientHost host_{cluster_.scheduler(), plane().network(), "producer"};
  std::unique_ptr<client::Producer> producer_;
  int delivered_ = 0;
};

// The leader removes the part of the batch that it has written, and the producer sends it again.
TEST_P(DiskFailureScenario, AFailedWriteAtTheLeaderLosesNoRecord) {
  ExpectEveryRecordAcknowledged([this](int leader) { plane().DiskOf(leader).FailAppend(1); }, true);
}

// After a failed sync, the state on the disk is unknown. The broker therefore ends, and another one
// leads.
TEST_P(DiskFailureScenario, AFailedSyncAtTheLeaderLosesNoRecord) {
  ExpectEveryRecordAcknowledged([this](int leader) { plane().DiskOf(leader).FailSync(1); }, false);
}

// The journal has all earlier records, so no sync is due that would show the failure of the disk.
TEST_P(DiskFailureScenario, AnIdleLeaderEndsWhenItsDiskNeitherWritesNorSyncs) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  for (const char* value : {"a", "b", "c"}) {
    SendAndWait(leader, value);
    cluster_.RunFor(Duration::Milliseconds(300));
  }
  const log::PartitionLog& log = plane().FindReplica(leader, cluster_.IdOf("t", 0))->log();
  ASSERT_LT(log.synced_offset(), log.recoverable_offset());
  plane().LetFail(leader);
  plane().DiskOf(leader).FailAppend(1);
  plane().DiskOf(leader).FailSync(1);
  SendAndWait(leader, "refused");
  ASSERT_TRUE(
      cluster_.RunUntil(Duration::Milliseconds(500), [&] { return !plane().IsUp(leader); }));
  plane().Start(leader);
  ExpectWholeAndNothingLost();
}

// Another replica leads within seconds, and the old leader does not lead again before its disk has
// worked for a minute.
TEST_P(DiskFailureScenario, ALeaderWhoseDiskHangsHandsOver) {
  int hanging = -1;
  MonotonicTime end_of_hang;
  ExpectEveryRecordAcknowledged(
      [&, this](int leader) {
        hanging = leader;
        end_of_hang = cluster_.scheduler().now() + Duration::Seconds(45);
        plane().HangDisk(leader, Duration::Seconds(45));
        ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(15), [this, leader] {
          return cluster_.LeaderOf("t", 0) >= 0 && cluster_.LeaderOf("t", 0) != leader;
        }));
      },
      true);
  while (cluster_.scheduler().now() < end_of_hang + Duration::Seconds(50)) {
    EXPECT_NE(cluster_.LeaderOf("t", 0), hanging);
    cluster_.RunFor(Duration::Seconds(1));
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, DiskFailureScenario, testing::Range(1, 21));

}  // namespace
}  // namespace conclave::cluster_sim
