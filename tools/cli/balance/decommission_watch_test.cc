#include "tools/cli/balance/decommission_watch.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

using State = DecommissionWatch::State;

// Returns a status in which broker 2, or a directory of it, is half empty.
v1::GetBalanceResponse HalfDone(const std::string& directory = "") {
  v1::GetBalanceResponse status;
  status.add_brokers()->set_broker_id(2);
  v1::DecommissionProgress& goal = *status.add_decommissions();
  goal.set_broker_id(2);
  goal.set_directory(directory);
  goal.set_replicas(4);
  goal.set_remaining_replicas(2);
  goal.set_bytes(2048);
  goal.set_remaining_bytes(1024);
  return status;
}

TEST(DecommissionWatchTest, BrokerIsDoneOnlyWhenItHasBeenRemoved) {
  DecommissionWatch watch(2, "");
  v1::GetBalanceResponse status = HalfDone();
  status.set_remaining_bytes(4096);
  status.set_remaining_seconds(40);
  EXPECT_EQ(watch.Update(status), State::kRunning);
  EXPECT_EQ(watch.progress(), "50 %, 2 of 4 replicas and 1.0 KiB left, about 10 s");
  EXPECT_EQ(watch.Bar(), "[#######.......]");
  status.mutable_decommissions(0)->set_remaining_replicas(0);
  EXPECT_EQ(watch.Update(status), State::kRunning);
  EXPECT_EQ(watch.Update({}), State::kBrokerRemoved);
}

TEST(DecommissionWatchTest, DirectoryIsDoneWhenItIsEmpty) {
  DecommissionWatch watch(2, "/b/");
  v1::GetBalanceResponse status = HalfDone("/b");
  EXPECT_EQ(watch.Update(status), State::kRunning);
  EXPECT_EQ(watch.Update(HalfDone()), State::kRunning) << "the whole broker is being emptied";
  status.mutable_decommissions(0)->set_remaining_replicas(0);
  EXPECT_EQ(watch.Update(status), State::kDirectoryEmpty);
}

TEST(DecommissionWatchTest, NoticesACancellation) {
  EXPECT_EQ(DecommissionWatch(2, "").Update(HalfDone("/b")), State::kCancelled);
  EXPECT_EQ(DecommissionWatch(2, "/a").Update(HalfDone("/b")), State::kCancelled);
}

TEST(DecommissionWatchTest, ReportsEachObstacleWhenItAppears) {
  DecommissionWatch watch(2, "");
  v1::GetBalanceResponse status = HalfDone();
  status.set_pause("broker 1 has just started; 9 s");
  watch.Update(status);
  EXPECT_EQ(watch.new_obstacles(),
            "The balancer starts no moves now: broker 1 has just started; 9 s.\n");
  status.set_pause("broker 1 has just started; 8 s");
  v1::BlockedMoves& blocked = *status.add_blocked();
  blocked.set_reason(v1::MOVE_REASON_DECOMMISSION);
  blocked.set_broker_id(3);
  watch.Update(status);
  EXPECT_EQ(watch.new_obstacles(), "");
  blocked.set_broker_id(2);
  watch.Update(status);
  EXPECT_TRUE(watch.new_obstacles().starts_with("Blocked (decommission)"));
  watch.Update(HalfDone());
  watch.Update(status);
  EXPECT_TRUE(watch.new_obstacles().starts_with("The balancer starts no moves"));
}

}  // namespace
}  // namespace conclave::tools
