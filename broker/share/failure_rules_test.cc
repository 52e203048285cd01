#include "broker/share/failure_rules.h"

#include <gtest/gtest.h>

namespace conclave::share {
namespace {

constexpr MemberInfo kWorkerMember{MemberKey(7), /*is_worker=*/true};

TEST(FailureRulesTest, OnlyACrashAloneGivesARecordUp) {
  RecordState locked{Stage::kLocked, 5};
  for (const MemberInfo member : {kWorkerMember, MemberInfo{MemberKey(8)}}) {
    EXPECT_EQ(AfterLostLock({}, locked, member, {}),
              (RecordState{.delivery_count = 4, .failures = {.crashes = 1}}));
  }
  locked.runs_alone = true;
  EXPECT_EQ(AfterLostLock({}, locked, kWorkerMember, {}).stage, Stage::kArchiving);
}

TEST(FailureRulesTest, ARecordThatCrashesWorkersAtItsArrivalEndsAtLast) {
  RecordState state;
  int crashes = 0;
  for (; state.stage != Stage::kArchiving && crashes < 100; ++crashes) {
    ++state.delivery_count;
    state = AfterLostLock({}, state, kWorkerMember, {});
  }
  EXPECT_EQ(crashes, 25);
}

TEST(FailureRulesTest, AReleaseEndsTheSuspicionAndRemembersItsMember) {
  const RecordState locked{.delivery_count = 2, .failures = {3, MemberKey(7)}};
  const Acknowledgement release{{}, Acknowledgement::Type::kRelease};
  EXPECT_EQ(AfterAcknowledgement({}, locked, MemberKey(7), release, {}).failures,
            (Failures{0, MemberKey(7)}));
  EXPECT_EQ(AfterAcknowledgement({}, locked, MemberKey(8), release, {}).failures.member,
            kSeveralMembers);
}

TEST(FailureRulesTest, ASuspectThatAKafkaConsumerSurvivesGetsAnAttemptBack) {
  const RecordState locked{.delivery_count = 5, .failures = {.crashes = 1}, .runs_alone = true};
  EXPECT_EQ(
      AfterAcknowledgement({}, locked, MemberKey(8), {{}, Acknowledgement::Type::kRelease}, {}),
      (RecordState{.delivery_count = 4, .failures = {.member = MemberKey(8)}}));
}

}  // namespace
}  // namespace conclave::share
