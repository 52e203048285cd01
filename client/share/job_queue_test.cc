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

  EXPECT_EQ(queue.Finish(JobId(1)), BrokerId(1));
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

}  // namespace
}  // namespace conclave::client
