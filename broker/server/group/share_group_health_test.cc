#include "broker/server/group/share_group_health.h"

#include <gtest/gtest.h>

#include <cstddef>

#include "common/base/bytes/printable.h"

namespace conclave::broker {
namespace {

TEST(ShareGroupHealthTest, WarnsForAnHourAfterRecordsWereDeleted) {
  ShareGroupHealth health;
  ShareStatus status{"g", {}, 7};
  const auto findings = [&](int64_t deleted, int64_t seconds) {
    status.partition.mutable_totals()->set_deleted(deleted);
    health.Update({status}, MonotonicTime() + Duration::Seconds(seconds));
    return health.findings().size();
  };
  EXPECT_EQ(findings(7, 0), 0u);
  ASSERT_EQ(findings(8, 10), 1u);
  EXPECT_TRUE(health.findings()[0].is_warning());
  status.partition.mutable_error()->set_code(v1::LEADER_NOT_AVAILABLE);
  EXPECT_EQ(findings(0, 3600), 1u);
  status.partition.clear_error();
  EXPECT_EQ(findings(8, 3610), 0u);
}

TEST(ShareGroupHealthTest, WarnsIfTheSurveysOfAGroupKeepFailing) {
  ShareGroupHealth health;
  ShareStatus status{"g", {}};
  const auto findings = [&](int64_t seconds) {
    health.Update({status}, MonotonicTime() + Duration::Seconds(seconds));
    return health.findings().size();
  };
  status.partition.mutable_error()->set_code(v1::REQUEST_TIMED_OUT);
  EXPECT_EQ(findings(0), 0u);
  EXPECT_EQ(findings(30), 1u);
  status.partition.clear_error();
  EXPECT_EQ(findings(40), 0u);
}

TEST(ShareGroupHealthTest, WarnsOfNewlyDiscardedRecords) {
  ShareGroupHealth health;
  ShareStatus status{"g", {}, 0, /*stored_discarded=*/3};
  status.partition.mutable_totals()->set_discarded(3);
  health.Update({status}, MonotonicTime());
  EXPECT_TRUE(health.findings().empty());
  status.partition.mutable_totals()->set_discarded(4);
  health.Update({status}, MonotonicTime());
  ASSERT_EQ(health.findings().size(), 1u);
  EXPECT_EQ(health.findings()[0].problem(), v1::HEALTH_PROBLEM_SHARE_RECORDS_DISCARDED);
}

TEST(ShareGroupHealthTest, WarnsOfLossesBeforeTheFirstSurveyOfAPartition) {
  ShareGroupHealth health;
  ShareStatus status{"g", {}, 1, 1};
  status.partition.mutable_totals()->set_deleted(1);
  status.partition.mutable_totals()->set_discarded(1);
  health.Watch("g", PartitionIdIn(status.partition), {});
  health.Update({}, MonotonicTime());
  health.Update({status}, MonotonicTime());
  EXPECT_EQ(health.findings().size(), 2u);
}

TEST(ShareGroupHealthTest, ReportsFailingDeadLettersOfAFewGroups) {
  std::vector<ShareStatus> statuses(20);
  for (size_t i = 0; i < statuses.size(); ++i) {
    statuses[i].group = std::to_string(i / 2);
    statuses[i].partition.set_dead_letter_problem("no topic");
  }
  ShareGroupHealth health;
  health.Update(statuses, MonotonicTime());
  ASSERT_EQ(health.findings().size(), 6u);
  EXPECT_TRUE(health.findings()[5].what().starts_with("5 more share groups"));
  EXPECT_TRUE(health.findings()[5].cause().ends_with(Printable("9")));
  EXPECT_FALSE(health.findings()[5].is_warning());
  EXPECT_EQ(health.findings()[0].problem(), v1::HEALTH_PROBLEM_DEAD_LETTERS_FAIL);
  EXPECT_EQ(health.findings()[0].cause(), "no topic");
  EXPECT_EQ(health.findings()[0].partitions(0).partitions_size(), 2);
  health.Update({}, MonotonicTime());
  EXPECT_TRUE(health.findings().empty());
}

TEST(ShareGroupHealthTest, NamesAGroupThatDoesNotStartItsRecords) {
  ShareGroupHealth health;
  ShareStatus status{"g", {}};
  const auto findings = [&](int64_t seconds) {
    health.Update({status}, MonotonicTime() + Duration::Seconds(seconds));
    return health.findings().size();
  };
  status.partition.set_waiting(5);
  EXPECT_EQ(findings(0), 0u);
  status.partition.set_delayed(1);
  EXPECT_EQ(findings(120), 1u);
  status.partition.mutable_totals()->set_accepted(1);
  EXPECT_EQ(findings(130), 0u);
  status.partition.set_locked(1);
  EXPECT_EQ(findings(900), 0u);
  EXPECT_EQ(findings(1030), 1u);
  status.partition.set_delayed(99);
  status.partition.set_is_full(true);
  EXPECT_EQ(findings(1040), 1u);
}

TEST(ShareGroupHealthTest, ACopiedQueueNeedsNoWorker) {
  ShareGroupHealth health;
  ShareStatus status{"g", {}};
  status.partition.set_waiting(1);
  status.is_copy = true;
  for (const int seconds : {0, 200})
    health.Update({status}, MonotonicTime() + Duration::Seconds(seconds));
  EXPECT_TRUE(health.findings().empty());
  status.is_copy = false;
  health.Update({status}, MonotonicTime() + Duration::Seconds(400));
  EXPECT_EQ(health.findings().size(), 1u);
}

}  // namespace
}  // namespace conclave::broker
