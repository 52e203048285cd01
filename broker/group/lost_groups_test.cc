#include "broker/group/lost_groups.h"

#include <vector>

#include "absl/status/status.h"
#include "broker/group/coordinator_harness.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/v1/errors.pb.h"
#include "gtest/gtest.h"

namespace conclave::group {
namespace {

class LostGroupsTest : public testing::Test {
 protected:
  LostGroupsTest() {
    harness_.SetTopic("t", 2);
    harness_.before_load = [this] {
      harness_.coordinator->SetLostGroups(
          {{"g", false, "t", harness_.P("t", 0), Offset(40), LeaderEpoch(3)},
           {"g", false, "t", harness_.P("t", 1), Offset(41)},
           {"q", true, "t", harness_.P("t", 0), Offset(42), LeaderEpoch(2)}});
    };
  }

  auto Read(int32_t partition) {
    return harness_.Fetched(harness_.Fetch("g", {harness_.P("t", partition)}));
  }
  Offset StartOfQueue() {
    const auto* stored = harness_.coordinator->committed().FindProgress("q", harness_.P("t", 0));
    return stored == nullptr ? Offset(-1) : stored->progress().start_offset();
  }

  CoordinatorHarness harness_;
};

TEST_F(LostGroupsTest, TheCutReplacesALostPartitionOfTheOffsetsTopic) {
  harness_.FailOver();
  harness_.before_load = nullptr;
  harness_.FailOver();
  EXPECT_EQ(Read(0), 40);
  EXPECT_EQ(Read(1), 41);
  EXPECT_EQ(StartOfQueue(), Offset(42));
  const GroupImage& groups = harness_.coordinator->committed();
  EXPECT_EQ(groups.Find("g")->offsets.at(harness_.P("t", 0)).leader_epoch, LeaderEpoch(3));
  EXPECT_EQ(groups.FindProgress("q", harness_.P("t", 0))->progress().end.epoch, LeaderEpoch(2));
}

TEST_F(LostGroupsTest, ALaterCommitWinsAlthoughTheFirstAppendHasFailed) {
  harness_.fail_appends = MakeError(v1::NOT_ENOUGH_REPLICAS, "too few replicas are in sync");
  harness_.FailOver();
  EXPECT_EQ(Read(0), 40);
  harness_.fail_appends = absl::OkStatus();
  EXPECT_EQ(harness_.CommitResult(harness_.Commit("g", "", -1, harness_.P("t", 0), 50)), v1::NONE);
  harness_.Wait(Duration::Seconds(10));
  harness_.FailOver();
  EXPECT_EQ(Read(0), 50);
  EXPECT_EQ(Read(1), 41);
  EXPECT_EQ(StartOfQueue(), Offset(42));
}

}  // namespace
}  // namespace conclave::group
