#include "broker/partition/lifecycle/compactor.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "broker/log/testing/keyed_records.h"
#include "broker/partition/disk/free_space_monitor.h"
#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {
namespace {

using log_testing::RecordsOf;

class CompactorTest : public testing::Test {
 protected:
  // Creates a log with ten segments of old values, and a closed segment with the latest one.
  Replica& Create(int32_t partition, const std::string& policy = "compact") {
    Replica& replica = world_.Create(partition);
    const auto config = ResolveTopicConfig(
        {{"cleanup.policy", policy}, {"segment.bytes", "1024"}, {"segment.ms", "500"}}, 1);
    world_.AppendCommitted(replica, 0);
    SetTopicConfig(replica, config);
    for (int i = 0; i <= 10; ++i) {
      const Buffer batch = log_testing::KeyedBatch("a=" + std::string(i < 10 ? 930 : 1, 'x'));
      EXPECT_TRUE(replica.appender().AppendAsLeader(batch, log_testing::HeaderOf(batch)).ok());
    }
    world_.AppendCommitted(replica, 0);
    SetTopicConfig(replica, config);
    return replica;
  }
  void Start(uint64_t bytes_per_second = 0) {
    compactor_.emplace(
        Compactor::Options{Duration::Seconds(1), 1024, bytes_per_second},
        [this](MonotonicTime time) { return time <= cut_off_at_; }, world_.partitions,
        world_.changes, world_.reads, world_.run_state, world_.opener.space(), world_.executor,
        world_.background);
    compactor_->Start();
  }

  PartitionWorld world_;
  MonotonicTime cut_off_at_ = MonotonicTime::Never();
  std::optional<Compactor> compactor_;
};

TEST_F(CompactorTest, CompactsOnlyTopicsThatAskForIt) {
  Replica& compacted = Create(0);
  Replica& other = Create(1, "delete");
  Start();
  world_.RunFor(Duration::Seconds(5));
  EXPECT_EQ(RecordsOf(compacted.log()), "10:a=x");
  EXPECT_GT(other.log().size_bytes(), 10'000u);
  EXPECT_EQ(compactor_->totals().passes, 1u);
}

TEST_F(CompactorTest, WaitsWhileTheSettingsMayBeOutdated) {
  Replica& replica = Create(0);
  cut_off_at_ = world_.clock.Now();
  Start();
  world_.RunFor(Duration::Seconds(30));
  EXPECT_EQ(compactor_->totals().passes, 0u);

  // This confirmation is older than the next record, so that record must not replace "a=x".
  cut_off_at_ = world_.clock.Now();
  const Buffer batch = log_testing::KeyedBatch("a=" + std::string(930, 'y'));
  ASSERT_TRUE(replica.appender().AppendAsLeader(batch, log_testing::HeaderOf(batch)).ok());
  world_.Sync(replica);
  world_.RunFor(Duration::Seconds(30));
  EXPECT_TRUE(RecordsOf(replica.log()).starts_with("10:a=x")) << RecordsOf(replica.log());

  cut_off_at_ = MonotonicTime::Never();
  world_.RunFor(Duration::Seconds(30));
  EXPECT_TRUE(RecordsOf(replica.log()).starts_with("11:a=y")) << RecordsOf(replica.log());
}

TEST_F(CompactorTest, LimitsItsReadsAndWrites) {
  Replica& replica = Create(0);
  Start(/*bytes_per_second=*/1000);
  world_.RunFor(Duration::Seconds(21));
  const Compactor::Totals& totals = compactor_->totals();
  EXPECT_NEAR(static_cast<double>(totals.read_bytes + totals.written_bytes), 20'000, 1'100);
  world_.RunFor(Duration::Seconds(20));
  EXPECT_EQ(RecordsOf(replica.log()), "10:a=x");
}

TEST_F(CompactorTest, LogsWithHugeCompressedKeysDoNotHoldBackTheOthers) {
  const Buffer bomb =
      log_testing::KeyedBatch(std::string(8 << 20, 'k') + "=v", {.codec = Compression::kZstd});
  std::vector<Replica*> costly;
  for (int32_t partition = 0; partition < 3; ++partition) {
    Replica& replica = *costly.emplace_back(&world_.Create(partition));
    world_.AppendCommitted(replica, 0);
    for (int i = 0; i < 40; ++i)
      ASSERT_TRUE(replica.appender().AppendAsLeader(bomb, log_testing::HeaderOf(bomb)).ok());
    world_.AppendCommitted(replica, 0);
    SetTopicConfig(replica,
                   ResolveTopicConfig({{"cleanup.policy", "compact"}, {"segment.ms", "500"}}, 1));
  }
  const uint64_t size = costly[0]->log().size_bytes();
  const auto uncompacted = [&] {
    return std::ranges::count(costly, size, [](Replica* each) { return each->log().size_bytes(); });
  };
  Replica& other = Create(3);
  Start(/*bytes_per_second=*/5000);
  for (int i = 0; i < 600 && RecordsOf(other.log()) != "10:a=x"; ++i)
    world_.RunFor(Duration::Milliseconds(100));
  EXPECT_EQ(RecordsOf(other.log()), "10:a=x");
  EXPECT_GE(uncompacted(), 2);
  world_.RunFor(Duration::Seconds(120));
  EXPECT_EQ(uncompacted(), 0);
}

TEST_F(CompactorTest, ReportsAFailureAndContinuesWithOtherLogs) {
  world_.opener.SetOnDamage([](const PartitionId&) {});
  Replica& failing = Create(0);
  Replica& other = Create(1);
  const std::string path = log::SegmentPath(failing.log().directory(), Offset(3), ".log");
  world_.fs->FlipBits(path, 100);
  const MonotonicTime first_check = world_.clock.Now() + Duration::Seconds(1);
  Start();
  world_.RunFor(Duration::Seconds(20));
  EXPECT_EQ(RecordsOf(other.log()), "10:a=x");
  const Compactor::Failure& failure = compactor_->failures().at(failing.id());
  EXPECT_EQ(failure.since, first_check);
  EXPECT_NE(failure.error.message().find(path), std::string::npos);

  world_.fs->FlipBits(path, 100);
  world_.RunFor(Duration::Seconds(20));
  EXPECT_EQ(RecordsOf(failing.log()), "10:a=x");
  EXPECT_TRUE(compactor_->failures().empty());
  EXPECT_TRUE(world_.fatal.ok());
}

TEST_F(CompactorTest, AReplicaMayBeRemovedDuringItsPass) {
  const PartitionId removed = Create(0).id();
  Replica& other = Create(1);
  Start(/*bytes_per_second=*/1000);
  world_.RunFor(Duration::Seconds(15));
  world_.partitions.Erase(removed);
  world_.RunFor(Duration::Seconds(40));
  EXPECT_EQ(RecordsOf(other.log()), "10:a=x");
}

TEST_F(CompactorTest, FreesAFullDiskAlthoughTheLogHasOnlyOneSegment) {
  constexpr uint64_t kReserve = 1 << 20;
  Replica& replica = world_.Create(0);
  world_.AppendCommitted(replica, 0);
  // 7 keys, whose latest values need more than half of the reserve.
  for (int i = 0; i < 28; ++i) {
    const Buffer batch =
        log_testing::KeyedBatch(std::to_string(i % 7) + "=" + std::string(100'000, 'x'));
    ASSERT_TRUE(replica.appender().AppendAsLeader(batch, log_testing::HeaderOf(batch)).ok());
  }
  world_.AppendCommitted(replica, 0);
  SetTopicConfig(replica, ResolveTopicConfig({{"cleanup.policy", "compact"}}, 1));
  world_.fs->SetCapacity(1 << 30);
  world_.fs->SetCapacity((1 << 30) - world_.fs->FreeBytes("data").value() + kReserve - 1);
  FreeSpaceMonitor space(*world_.fs, "data", kReserve);
  space.Refresh();
  ASSERT_FALSE(space.Check().ok());
  Compactor compactor(
      {Duration::Seconds(1), 1024, 1'000'000}, [](MonotonicTime) { return true; },
      world_.partitions, world_.changes, world_.reads, world_.run_state, space, world_.executor,
      world_.background);
  compactor.Start();
  world_.RunFor(Duration::Seconds(30));
  space.Refresh();
  EXPECT_TRUE(space.Check().ok());
  EXPECT_LT(replica.log().size_bytes(), 710'000u);
  EXPECT_EQ(compactor.totals().passes, 1u);
}

}  // namespace
}  // namespace conclave::broker
