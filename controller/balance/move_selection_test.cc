#include "controller/balance/move_selection.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "controller/balance/test_cluster.h"

namespace conclave::controller {

namespace {

class MoveSelectionTest : public ::testing::Test, protected TestCluster {
 protected:
  MoveSelectionTest() {
    for (int id = 1; id <= 2; ++id) AddBroker(id);
    AddPartitions(20, {1});
  }
  size_t Selected() { return SelectMoves(Plan(), metadata, Loads()).size(); }
};

TEST_F(MoveSelectionTest, ABrokerCopiesFourLargeReplicasAtATime) { EXPECT_EQ(Selected(), 4u); }

TEST_F(MoveSelectionTest, APauseStopsEverythingExceptDecommissions) {
  metadata.balance.Edit().is_paused = true;
  EXPECT_EQ(Selected(), 0u);
  Decommission(1);
  EXPECT_EQ(Selected(), 4u);
}

}  // namespace

}  // namespace conclave::controller
