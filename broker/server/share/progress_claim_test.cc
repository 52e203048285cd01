#include "broker/server/share/progress_claim.h"

#include "absl/status/status.h"
#include "broker/server/share/share_testing.h"
#include "common/base/error/error.h"
#include "gmock/gmock.h"

namespace conclave::broker {
namespace {

using ProgressClaimTest = ShareTest;

TEST_F(ProgressClaimTest, ASlowCoordinatorDoesNotMoveTheLatestOffset) {
  SetForGroup("share.auto.offset.reset", "latest");
  Append(0, 2);
  coordinator_error_ = MakeError(v1::COORDINATOR_LOAD_IN_PROGRESS, "loading");
  Member& member = Join("m", "added {} credit: 9");
  Append(0, 1);
  coordinator_error_ = absl::OkStatus();
  RunMilliseconds(500);
  EXPECT_EQ(member.TakeDeliveries(), "2-2x1 ");
}

TEST_F(ProgressClaimTest, StartsAtAnAge) {
  SetForGroup("share.auto.offset.reset", "by_duration:PT1M");
  Append(0, 2, {.timestamp_ms = world_.clock.WallNow().unix_millis() - 61'000});
  Append(0, 1, {.timestamp_ms = world_.clock.WallNow().unix_millis() - 59'000});
  EXPECT_EQ(Join("m", "added {} credit: 9").TakeDeliveries(), "2-2x1 ");
}

TEST_F(ProgressClaimTest, DeliversRecordsThatHaveReplacedFinishedOnes) {
  Append(0, 3);
  progress_[0].end = {Offset(2), LeaderEpoch(0)};
  EXPECT_EQ(Join("m", "added {} credit: 9").TakeDeliveries(), "0-2x1 ");
}

TEST_F(ProgressClaimTest, StoresALeaderEpochForProgressThatHasNone) {
  Append(0, 3);
  progress_[0].end = {Offset(3), LeaderEpoch(-1)};
  EXPECT_EQ(Join("m", "added {} credit: 9").TakeDeliveries(), "");
  EXPECT_GE(progress_[0].end.epoch, LeaderEpoch(0));
}

}  // namespace
}  // namespace conclave::broker
