#include "broker/partition/replica/delayed_requests.h"

#include <gtest/gtest.h>

#include "broker/partition/replica/replica.h"
#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"
#include "common/base/types/time.h"

namespace conclave::broker {
namespace {

class DelayedRequestsTest : public testing::Test {
 protected:
  DelayedRequestsTest() { world_.AppendCommitted(replica_, 5); }
  DelayedRequests::Callback Note(const std::string& name) {
    return [this, name](const absl::Status& status) {
      calls_ += name + " " + v1::ErrorCode_Name(ErrorCodeOf(status)) + ";";
    };
  }

  void Run(Duration time = Duration::Milliseconds(1)) {
    world_.pending.Add(replica_);
    world_.RunFor(time);
  }

  PartitionWorld world_;
  Replica& replica_ = world_.Create(0);
  DelayedRequests& requests_ = replica_.requests();
  std::string calls_;
};

TEST_F(DelayedRequestsTest, RunsEachCompletedCallbackOnceAndNoCancelledOne) {
  requests_.AwaitCommit(Offset(5), Note("commit"));
  requests_.Cancel(requests_.AwaitCommit(Offset(5), Note("cancelled")));
  requests_.AwaitCommit(Offset(6), Note("uncommitted"));
  requests_.ConfirmLeadership(Note("check"));
  requests_.RemoveRecords(Offset(2), Note("removal"));
  requests_.Cancel(requests_.RemoveRecords(Offset(3), Note("cancelled")));
  EXPECT_EQ(calls_, "");
  Run();
  Run();
  EXPECT_EQ(calls_, "commit NONE;check NONE;removal NONE;");
}

TEST_F(DelayedRequestsTest, RequestsWaitForTheFollowersAndFailWithTheRole) {
  world_.Lead(replica_, LeaderEpoch(2), {BrokerId(1), BrokerId(2)});
  requests_.AwaitCommit(Offset(6), Note("commit"));
  requests_.ConfirmLeadership(Note("check"));
  requests_.RemoveRecords(Offset(2), Note("removal"));
  Run();
  EXPECT_EQ(calls_, "");
  replica_.EndRole();
  Run();
  EXPECT_EQ(
      calls_,
      "commit LEADER_CHANGED_AFTER_APPEND;check NOT_LEADER_OR_FOLLOWER;removal NETWORK_EXCEPTION;");
}

TEST_F(DelayedRequestsTest, ACallbackMayAddAnotherOne) {
  requests_.AwaitCommit(
      Offset(5), [this](const absl::Status&) { requests_.AwaitCommit(Offset(5), Note("inner")); });
  requests_.RunCompleted();
  EXPECT_EQ(calls_, "");
  requests_.RunCompleted();
  EXPECT_EQ(calls_, "inner NONE;");
}

}  // namespace
}  // namespace conclave::broker
