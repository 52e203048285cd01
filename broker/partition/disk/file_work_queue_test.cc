#include "broker/partition/disk/file_work_queue.h"

#include <gtest/gtest.h>

#include <string>

#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {

namespace {

class FileWorkQueueTest : public testing::Test {
 protected:
  using Lane = FileWorkQueue::Lane;

  // Adds a job whose work writes `name` in lower case, and whose report writes it in upper case.
  void Add(int32_t partition, Lane lane, char name) {
    queue_.Add(
        PartitionWorld::Id(partition), lane,
        FileWorkQueue::Job{[this, name] { events_ += name; },
                           [this, name] { events_ += static_cast<char>(name - 'a' + 'A'); }});
    scheduler_.RunFor(Duration::Milliseconds(1));
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  SimExecutor fast_{scheduler_, clock_};
  SimExecutor slow_{scheduler_, clock_};
  FileWorkQueue queue_{{&fast_, &fast_, &slow_}, executor_};
  std::string events_;
};

TEST_F(FileWorkQueueTest, AJobWaitsOnlyForItsLaneAndItsPartition) {
  slow_.Pause();
  Add(0, Lane::kBackground, 'a');
  Add(1, Lane::kBackground, 'b');
  Add(0, Lane::kAppends, 'c');
  Add(1, Lane::kAppends, 'd');
  EXPECT_EQ(events_, "dD");
  slow_.Resume();
  scheduler_.RunFor(Duration::Milliseconds(1));
  EXPECT_EQ(events_, "dDaAcbCB");
}

TEST_F(FileWorkQueueTest, IsIdleOnlyAfterAllEntriesHaveHadTheirTurn) {
  queue_.SetOnIdle([this] { events_ += '.'; });
  slow_.Pause();
  Add(0, Lane::kBackground, 'a');
  queue_.Add(PartitionWorld::Id(0), Lane::kAppends, FileWorkQueue::Begin([this] {
               events_ += '-';
               return std::optional<FileWorkQueue::Job>();
             }));
  EXPECT_FALSE(queue_.IsIdle());
  slow_.Resume();
  scheduler_.RunFor(Duration::Milliseconds(1));
  EXPECT_EQ(events_, "aA-.");
}

}  // namespace

}  // namespace conclave::broker
