#include "raft/node/snapshot_writer.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "common/base/fs/sim_file_system.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::raft {
namespace {

class SnapshotWriterTest : public testing::Test {
 protected:
  SnapshotWriterTest() { EXPECT_TRUE(CreateDirectories(fs_, "data").ok()); }

  void Count(size_t bytes) {
    writer_.Count(
        {LogIndex(1), Term(1), EntryKind::kData, std::make_shared<const std::string>(bytes, 'x')});
  }
  void Write() {
    writer_.Write(
        {{Term(1), LogIndex(1)}, VoterSet()}, [this] { return std::to_string(++serialized_); },
        [this](const Snapshot& snapshot) { saved_ = *snapshot.data; });
    scheduler_.RunFor(Duration::Milliseconds(1));
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  SimExecutor background_{scheduler_, clock_};
  SimFileSystem fs_;
  SnapshotDirectory directory_{fs_, "data"};
  SnapshotWriter writer_{{1000, Duration::Seconds(60)}, directory_, executor_, background_};
  int serialized_ = 0;
  std::string saved_;
};

TEST_F(SnapshotWriterTest, IsDueBySizeOrByAge) {
  Count(500);
  EXPECT_FALSE(writer_.IsDue(false));
  Count(500);
  EXPECT_TRUE(writer_.IsDue(false));
  Write();
  scheduler_.RunFor(Duration::Seconds(100));
  Count(1);
  EXPECT_FALSE(writer_.IsDue(false));
  scheduler_.RunFor(Duration::Seconds(60));
  EXPECT_TRUE(writer_.IsDue(false));
}

TEST_F(SnapshotWriterTest, SerializesInTheBackgroundOneAtATime) {
  background_.Pause();
  Write();
  EXPECT_EQ(serialized_, 0);
  EXPECT_FALSE(writer_.IsDue(true));
  background_.Resume();
  scheduler_.RunFor(Duration::Milliseconds(1));
  EXPECT_EQ(saved_, "1");
}

TEST_F(SnapshotWriterTest, AFailedSyncIsNoSnapshotAndIsRepeated) {
  // The syncs are those of the data directory, the file and its folder.
  for (const int sync : {1, 2, 3}) {
    fs_.FailSync(sync);
    Write();
    EXPECT_EQ(saved_, "");
    EXPECT_FALSE(writer_.IsDue(true));
    scheduler_.RunFor(SnapshotWriter::kPauseAfterFailure);
    EXPECT_TRUE(writer_.IsDue(false));
  }
  EXPECT_EQ(writer_.failures(), 3u);
}

}  // namespace
}  // namespace conclave::raft
