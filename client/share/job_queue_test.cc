#include "client/share/job_queue.h"

#include <gtest/gtest.h>

namespace conclave::client {
namespace {

MonotonicTime AtMs(int ms) { return MonotonicTime() + Duration::Milliseconds(ms); }
Job JobFrom(int leader, int id) { return {.id = JobId(id), .leader = BrokerId(leader)}; }

TEST(JobQueueTest, DividesTheFreeCapacityAmongTheLeaders) {
  JobQueue queue({.concurrency = 2, .prefetch = 5});
  EXPECT_EQ(queue.CreditFor(BrokerId(1), 1, AtMs(0)), 7);
  EXPECT_EQ(queue.CreditFor(BrokerId(1), 3, AtMs(0)), 3);
  for (int id : {1, 2, 3}) queue.Add(JobFrom(1, id), AtMs(0));
  EXPECT_EQ(queue.Start(AtMs(0))->id, JobId(1));
  EXPECT_EQ(queue.Start(AtMs(0))->id, JobId(2));
  EXPECT_FALSE(queue.Start(AtMs(0)));
  EXPECT_EQ(queue.CreditFor(BrokerId(1), 1, AtMs(0)), 4);
}

TEST(JobQueueTest, ABusyMemberReturnsJobsAndThenPrefersTheirLeader) {
  JobQueue queue(ShareOptions{});
  for (int id : {1, 2}) queue.Add(JobFrom(id, id), AtMs(0));
  ASSERT_TRUE(queue.Start(AtMs(0)));
  EXPECT_EQ(queue.CreditFor(BrokerId(3), 3, AtMs(19)), 0);
  EXPECT_EQ(queue.CreditFor(BrokerId(3), 3, AtMs(20)), std::nullopt);
  EXPECT_EQ(queue.NextDeadline(AtMs(20)), AtMs(200));
  EXPECT_TRUE(queue.TakeSurplus(AtMs(199)).empty());
  EXPECT_EQ(queue.TakeSurplus(AtMs(200)).at(0).id, JobId(2));

  EXPECT_TRUE(queue.Finish(JobId(1), JobOutcome::Accept(), AtMs(1000)));
  queue.TakeSurplus(AtMs(1000));
  EXPECT_EQ(queue.CreditFor(BrokerId(1), 3, AtMs(1000)), 0);
  EXPECT_EQ(queue.CreditFor(BrokerId(2), 3, AtMs(1000)), 1);
  queue.TakeSurplus(AtMs(1050));
  EXPECT_EQ(queue.CreditFor(BrokerId(1), 3, AtMs(1050)), 1);
}

TEST(JobQueueTest, DoesNotPrefetchAgainWhatItHasReturned) {
  JobQueue queue({.prefetch = 5});
  for (int id : {1, 2, 3}) queue.Add(JobFrom(1, id), AtMs(0));
  ASSERT_TRUE(queue.Start(AtMs(0)));
  EXPECT_EQ(queue.TakeSurplus(AtMs(200)).size(), 2u);
  EXPECT_EQ(queue.CreditFor(BrokerId(1), 1, AtMs(9000)), std::nullopt);
}

TEST(JobQueueTest, WaitsLongerEachTimeUntilASuspectCanRunAlone) {
  JobQueue queue({.concurrency = 8});
  const Job suspect{.id = JobId(2), .runs_alone = true};
  queue.Add(JobFrom(1, 1), AtMs(0));
  ASSERT_TRUE(queue.Start(AtMs(0)));
  queue.Add(suspect, AtMs(0));
  EXPECT_FALSE(queue.Start(AtMs(0)));
  EXPECT_EQ(queue.TakeSurplus(AtMs(1000)).size(), 1u);
  EXPECT_EQ(queue.ReturnOf(suspect, AtMs(1000)).delay(), Duration::Seconds(1));
  EXPECT_EQ(queue.CreditFor(BrokerId(1), 1, AtMs(1000)), 7);
  queue.Add(suspect, AtMs(2000));
  EXPECT_EQ(queue.NextDeadline(AtMs(2000)), AtMs(4000));
  queue.Finish(JobId(1), JobOutcome::Accept(), AtMs(3000));
  queue.Add(JobFrom(1, 3), AtMs(3000));
  EXPECT_EQ(queue.Start(AtMs(3000))->id, suspect.id);
  EXPECT_FALSE(queue.Start(AtMs(3000)));
  EXPECT_EQ(queue.TakeSurplus(AtMs(3000)).at(0).id, JobId(3));
  EXPECT_EQ(queue.CreditFor(BrokerId(1), 1, AtMs(3000)), std::nullopt);
}

TEST(JobQueueTest, PausesAfterManyFailures) {
  JobQueue queue(ShareOptions{});
  for (int id = 0; id < 11; ++id) {
    queue.Add(JobFrom(1, id), AtMs(0));
    queue.Finish(queue.Start(AtMs(0)).value().id, JobOutcome::Fail("broken"), AtMs(0));
  }
  EXPECT_EQ(queue.CreditFor(BrokerId(1), 1, AtMs(19)), std::nullopt);
  EXPECT_EQ(queue.CreditFor(BrokerId(1), 1, AtMs(20)), 1);
}

}  // namespace
}  // namespace conclave::client
