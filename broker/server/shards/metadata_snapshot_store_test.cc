#include "broker/server/shards/metadata_snapshot_store.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <vector>

#include "common/base/fs/sim_file_system.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::broker {
namespace {

class MetadataSnapshotStoreTest : public testing::Test {
 protected:
  MetadataSnapshotStoreTest() { EXPECT_TRUE(CreateDirectories(fs_, "data").ok()); }

  void Change() {
    ASSERT_TRUE(image_.Apply({image_.position().index + 1, Term(1)}, v1::MetadataBatch()).ok());
    store_.Update({"c1:7300"});
    scheduler_.RunFor(Duration::Milliseconds(1));
  }
  // Returns the index that the next process would find.
  uint64_t Stored() {
    MetadataSnapshotStore next(image_, fs_, "data", executor_, background_);
    EXPECT_TRUE(next.Load().ok());
    EXPECT_EQ(next.controllers(), store_.controllers());
    return next.history().position.index.value();
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  SimExecutor background_{scheduler_, clock_};
  SimFileSystem fs_;
  MetadataImage image_;
  MetadataSnapshotStore store_{image_, fs_, "data", executor_, background_};
};

TEST_F(MetadataSnapshotStoreTest, WritesTheFirstChangeAtOnceAndTheNextOnesTogether) {
  for (int i = 0; i < 3; ++i) Change();
  EXPECT_EQ(store_.history(), image_.history());
  EXPECT_EQ(Stored(), 1u);
  scheduler_.RunFor(MetadataSnapshotStore::kPause);
  EXPECT_EQ(Stored(), 3u);
  const uint64_t operations = fs_.operations();
  scheduler_.RunFor(Duration::Seconds(60));
  EXPECT_EQ(fs_.operations(), operations);
}

TEST_F(MetadataSnapshotStoreTest, FlushEndsEvenOnAFullDiskAndTheWriteIsRepeated) {
  Change();
  Change();
  std::vector<uint64_t> flushed;
  store_.Flush([&] { flushed.push_back(Stored()); });
  scheduler_.RunFor(Duration::Milliseconds(1));
  fs_.SetCapacity(fs_.used_bytes());
  Change();
  store_.Flush([&] { flushed.push_back(Stored()); });
  scheduler_.RunFor(Duration::Milliseconds(1));
  EXPECT_EQ(flushed, (std::vector<uint64_t>{2, 2}));
  fs_.SetCapacity(1 << 20);
  scheduler_.RunFor(MetadataSnapshotStore::kPauseAfterFailure);
  EXPECT_EQ(Stored(), 3u);
}

}  // namespace
}  // namespace conclave::broker
