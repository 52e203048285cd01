#include "broker/partition/replica/replica_callbacks.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace conclave::broker {
namespace {

using replication::Round;

class ReplicaCallbacksTest : public testing::Test {
 protected:
  ReplicaCallbacks::Callback Note(const std::string& name) {
    return [this, name](const absl::Status& status) {
      calls_.push_back(name + (status.ok() ? " ok" : " failed"));
    };
  }

  ReplicaCallbacks callbacks_;
  std::vector<std::string> calls_;
};

using Calls = std::vector<std::string>;

TEST_F(ReplicaCallbacksTest, RunsEachCompletedCallbackOnceAndNoCancelledOne) {
  const auto first = callbacks_.AddCommit(Note("first"));
  const auto second = callbacks_.AddCommit(Note("second"));
  const auto third = callbacks_.AddCommit(Note("third"));
  callbacks_.Cancel(second);
  callbacks_.CompleteCommit(third, absl::OkStatus());
  callbacks_.CompleteCommit(second, absl::OkStatus());
  callbacks_.CompleteCommit(first, absl::AbortedError("resigned"));
  EXPECT_EQ(calls_, Calls()) << "callbacks run only in RunCompleted()";
  callbacks_.RunCompleted();
  callbacks_.RunCompleted();
  EXPECT_EQ(calls_, (Calls{"third ok", "first failed"}));
}

TEST_F(ReplicaCallbacksTest, CompletesLeadershipChecksUpToTheConfirmedOne) {
  callbacks_.AddLeadershipCheck(Round(1), Note("one"));
  callbacks_.AddLeadershipCheck(Round(2), Note("two"));
  callbacks_.AddLeadershipCheck(Round(3), Note("three"));
  callbacks_.CompleteLeadershipChecks(Round(2));
  callbacks_.RunCompleted();
  EXPECT_EQ(calls_, (Calls{"one ok", "two ok"}));
  EXPECT_TRUE(callbacks_.HasLeadershipChecks());
  callbacks_.FailLeadershipChecks(absl::AbortedError("resigned"));
  callbacks_.RunCompleted();
  EXPECT_EQ(calls_.back(), "three failed");
  EXPECT_FALSE(callbacks_.HasLeadershipChecks());
}

TEST_F(ReplicaCallbacksTest, CompletesRemovalsThatTheLogStartHasReached) {
  callbacks_.AddRemoval(Offset(10), Note("to 10"));
  callbacks_.AddRemoval(Offset(5), Note("to 5"));
  const RemovalId third = callbacks_.AddRemoval(Offset(7), Note("to 7"));
  callbacks_.Cancel(third);
  callbacks_.CompleteRemovals(Offset(7));
  callbacks_.RunCompleted();
  EXPECT_EQ(calls_, (Calls{"to 5 ok"}));
  callbacks_.FailRemovals(absl::AbortedError("resigned"));
  callbacks_.RunCompleted();
  EXPECT_EQ(calls_.back(), "to 10 failed");
  EXPECT_FALSE(callbacks_.HasRemovals());
}

TEST_F(ReplicaCallbacksTest, ACallbackMayAddAnotherOne) {
  const auto id = callbacks_.AddCommit([this](const absl::Status&) {
    callbacks_.CompleteCommit(callbacks_.AddCommit(Note("inner")), absl::OkStatus());
  });
  callbacks_.CompleteCommit(id, absl::OkStatus());
  callbacks_.RunCompleted();
  EXPECT_EQ(calls_, Calls());
  callbacks_.RunCompleted();
  EXPECT_EQ(calls_, (Calls{"inner ok"}));
}

}  // namespace
}  // namespace conclave::broker
