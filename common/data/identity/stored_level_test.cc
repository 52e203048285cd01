#include "common/data/identity/stored_level.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "common/base/fs/sim_file_system.h"
#include "common/base/random/random.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave {
namespace {

class StoredLevelTest : public testing::Test {
 protected:
  StoredLevelTest() { EXPECT_EQ(CreateDirectories(fs_, "data"), absl::OkStatus()); }
  void RunAll() {
    while (scheduler_.RunOne()) {
    }
  }

  const Release old_{"0.1.0"};
  const Release new_{"0.2.0", kFirstLevel, 2};
  SimFileSystem fs_;
  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  std::vector<bool> attempts_;
  StoredLevel stored_{fs_, "data", executor_, executor_,
                      [this] { attempts_.push_back(stored_.failure().ok()); }};
};

TEST_F(StoredLevelTest, KeepsAnOlderProgramOutAlsoAfterAFailedWrite) {
  ASSERT_EQ(stored_.Load(new_), absl::OkStatus());
  EXPECT_EQ(*ReadStoredLevel(fs_, "data", old_), kFirstLevel);
  fs_.FailSync(1);
  stored_.Raise(2);
  EXPECT_EQ(stored_.level(), kFirstLevel);
  RunAll();
  EXPECT_EQ(attempts_, (std::vector{false, true}));
  Random random(1);
  fs_.Crash(random);
  EXPECT_EQ(*ReadStoredLevel(fs_, "data", new_), 2);
  EXPECT_THAT(ReadStoredLevel(fs_, "data", old_).status().ToString(),
              testing::HasSubstr(
                  "data has feature level 2, but Conclave 0.1.0 supports only levels up to 1"));
}

TEST_F(StoredLevelTest, ADamagedFileIsNotTakenForTheFirstLevel) {
  stored_.Raise(2);
  RunAll();
  fs_.FlipBits("data/feature.level", 6, 3);
  EXPECT_EQ(ErrorCodeOf(ReadStoredLevel(fs_, "data", old_).status()), v1::STORAGE_ERROR);
}

}  // namespace

}  // namespace conclave
