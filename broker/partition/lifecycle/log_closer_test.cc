#include "broker/partition/lifecycle/log_closer.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>

#include "absl/strings/match.h"
#include "broker/partition/lifecycle/checkpointer.h"
#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"
#include "common/base/random/random.h"

namespace conclave::broker {
namespace {

constexpr int32_t kManyLogs = static_cast<int32_t>(LogCloser::kMinSharedSyncs);

// The logs of a broker that is about to stop. Each has one committed record and one that was not
// synced.
struct StoppingBroker {
  explicit StoppingBroker(int32_t logs) {
    EXPECT_TRUE(world.fs->SyncDirectory("/").ok());
    for (int32_t partition = 0; partition < logs; ++partition) {
      Replica& replica = world.Create(partition);
      world.AppendCommitted(replica, 1);
      // Both records use the same clock, because a jump of the clock starts a new segment.
      const Buffer batch = log_testing::MakeBatch({});
      const auto appended = replica.log().AppendAsLeader(batch, log_testing::HeaderOf(batch),
                                                         LeaderEpoch(1), world.clock.WallNow());
      EXPECT_TRUE(appended.ok()) << appended.status();
      replica.EndRole();
    }
  }

  absl::Status Close() {
    std::optional<absl::Status> result;
    closer.Close([&](const absl::Status& status) {
      result = status.ok() ? world.directory->WriteCleanStop(BrokerEpoch(7)) : status;
    });
    world.RunFor(Duration::Seconds(1));
    return result.value_or(absl::UnknownError("not finished"));
  }

  // Returns the data directory as the next process finds it.
  std::unique_ptr<DataDirectory> Reopen() { return *DataDirectory::Open(*world.fs, "data"); }

  PartitionWorld world;
  Checkpointer checkpointer{world.directory, world.partitions, world.pending,
                            world.run_state, world.executor,   world.background};
  LogCloser closer{world.directory, world.partitions, checkpointer, world.io_threads,
                   world.executor};
};

// Opens a log as the next process does, and returns its end.
Offset EndOf(SimFileSystem& fs, const DataDirectory& directory, const DataDirectory::Found& found) {
  log::PartitionLog::OpenOptions options;
  options.clean_stop = directory.clean_stop().has_value();
  options.recovery_point =
      directory.RecoveryPointOf({found.identity.topic_id, found.identity.partition});
  const auto log = log::PartitionLog::Open(fs, found.directory, options);
  EXPECT_TRUE(log.ok()) << log.status();
  return log.ok() ? (*log)->log_end() : Offset(0);
}

TEST(LogCloserTest, TheNextProcessFindsACleanStop) {
  for (const int32_t logs : {2, kManyLogs}) {
    StoppingBroker broker(logs);
    EXPECT_TRUE(broker.Close().ok());
    EXPECT_EQ(broker.world.partitions.replica_count(), 0u);
    const auto next = broker.Reopen();
    EXPECT_EQ(next->clean_stop(), BrokerEpoch(7));
    EXPECT_EQ(next->StoredHighWatermarkOf(PartitionWorld::Id(1)), Offset(1));
    EXPECT_EQ(next->RecoveryPointOf(PartitionWorld::Id(1)), Offset(2));
  }
}

TEST(LogCloserTest, ADamagedLogPreventsTheMarker) {
  StoppingBroker broker(1);
  broker.world.partitions.SetDamaged(
      {PartitionWorld::Identity(1), "data/t-1", "a file is missing", std::nullopt});
  EXPECT_EQ(ErrorCodeOf(broker.Close()), v1::NOT_READY);
  EXPECT_FALSE(broker.Reopen()->clean_stop());
}

TEST(LogCloserTest, ABrokerWithoutPartitionsStopsCleanlyToo) {
  StoppingBroker broker(0);
  EXPECT_TRUE(broker.Close().ok());
  EXPECT_EQ(broker.Reopen()->clean_stop(), BrokerEpoch(7));
}

TEST(LogCloserTest, ManyLogsShareTheirSyncs) {
  StoppingBroker few(kManyLogs - 1);
  const uint64_t before_few = few.world.fs->operations();
  ASSERT_TRUE(few.Close().ok());
  StoppingBroker many(kManyLogs);
  const uint64_t before_many = many.world.fs->operations();
  ASSERT_TRUE(many.Close().ok());
  EXPECT_LT(many.world.fs->operations() - before_many, few.world.fs->operations() - before_few);
}

TEST(LogCloserTest, ALogThatCannotBeClosedDoesNotKeepTheOthersFromIt) {
  StoppingBroker broker(kManyLogs);
  broker.world.fs->FailSync(5);
  EXPECT_EQ(ErrorCodeOf(broker.Close()), v1::STORAGE_ERROR);
  Random random(1);
  broker.world.fs->Crash(random);
  const auto next = broker.Reopen();
  EXPECT_FALSE(next->clean_stop());
  const auto complete = std::count_if(
      next->found().begin(), next->found().end(),
      [&](const auto& found) { return EndOf(*broker.world.fs, *next, found) == Offset(2); });
  EXPECT_GE(complete, kManyLogs - 1);
}

TEST(LogCloserTest, AFailedSyncOfTheDiskPreventsTheMarker) {
  // With N logs, there are N * 3 files of segments and N * 2 files of derived state to write back.
  for (const int failed : {kManyLogs * 5 + 1, kManyLogs * 5 + 2}) {
    StoppingBroker broker(kManyLogs);
    broker.world.fs->FailSync(failed);
    const absl::Status closed = broker.Close();
    EXPECT_TRUE(absl::StartsWith(closed.message(), "sync the disk of data")) << closed;
    EXPECT_FALSE(broker.Reopen()->clean_stop());
  }
}

TEST(LogCloserTest, ACrashWhileManyLogsAreClosedLosesNoCommittedRecord) {
  uint64_t steps = 0;
  {
    StoppingBroker broker(kManyLogs);
    const uint64_t before = broker.world.fs->operations();
    ASSERT_TRUE(broker.Close().ok());
    steps = broker.world.fs->operations() - before;
  }
  // Also crashes at each of the last steps, which write the checkpoints and the marker.
  for (uint64_t step = 0; step <= steps; step += step + 20 < steps ? steps / 20 : 1) {
    SCOPED_TRACE(step);
    StoppingBroker broker(kManyLogs);
    broker.world.fs->StopAfter(step);
    const bool closed = broker.Close().ok();
    EXPECT_EQ(closed, step == steps);
    Random random(step);
    broker.world.fs->Crash(random);
    const auto next = broker.Reopen();
    EXPECT_TRUE(next->clean_stop() || !closed);
    ASSERT_EQ(next->found().size(), static_cast<size_t>(kManyLogs));
    for (const DataDirectory::Found& found : next->found()) {
      const Offset end = EndOf(*broker.world.fs, *next, found);
      EXPECT_TRUE(end == Offset(2) || (end == Offset(1) && !next->clean_stop())) << end.value();
    }
  }
}

}  // namespace
}  // namespace conclave::broker
