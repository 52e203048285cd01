#include "broker/share/session_table.h"

#include <gtest/gtest.h>

#include "broker/share/testing.h"

namespace conclave::share {
namespace {

class SessionTableTest : public ::testing::Test {
 protected:
  using enum Acknowledgement::Type;

  SessionTableTest() {
    for (const uint32_t id : {2, 3, 4}) table_.Add(SessionId(id), {{MemberKey(id)}, {}}, {});
  }
  bool MayGetLast(uint64_t id, int64_t ms) {
    return table_.MayGet(SessionId(id), {.failed_by = MemberKey(2)}, AtMs(ms).mono);
  }

  SessionTable table_;
};

TEST_F(SessionTableTest, AMemberGetsAllAttemptsOnlyIfNoOtherExistsOrIsExpected) {
  EXPECT_FALSE(MayGetLast(2, 100'000));
  for (const uint64_t id : {3, 4}) table_.Remove(SessionId(id), /*has_crashed=*/true, {});
  EXPECT_FALSE(MayGetLast(2, 9999));
  EXPECT_TRUE(MayGetLast(2, 10'000));
}

TEST_F(SessionTableTest, ARestartedMemberGetsALastAttemptOnlyIfTheOthersAreFrozen) {
  table_.Remove(SessionId(2), /*has_crashed=*/true, {});
  table_.Acknowledged(SessionId(4), {Offsets(0, 1), kRelease}, {});
  table_.Remove(SessionId(4), /*has_crashed=*/false, {});
  table_.Add(SessionId(5), {{MemberKey(5)}, {}}, {});
  table_.Acknowledged(SessionId(3), {Offsets(1, 2), kRelease}, {});
  table_.SetActiveUntil(SessionId(3), AtMs(900'000).mono);
  EXPECT_TRUE(MayGetLast(3, 0));
  EXPECT_FALSE(MayGetLast(5, 899'999));
  EXPECT_TRUE(MayGetLast(5, 900'000));
}

TEST_F(SessionTableTest, PausesAFailingMemberOnlyWhileAnotherSucceeds) {
  table_.Acknowledged(SessionId(2), {Offsets(0, 50), kRelease}, AtMs(0).mono);
  EXPECT_EQ(table_.Find(SessionId(2))->paused_until, AtMs(0).mono);
  table_.Acknowledged(SessionId(3), {Offsets(0, 1), kAccept}, AtMs(0).mono);
  table_.Acknowledged(SessionId(2), {Offsets(1, 2), kRelease}, AtMs(0).mono);
  EXPECT_EQ(table_.Find(SessionId(2))->paused_until, AtMs(1000).mono);
}

TEST_F(SessionTableTest, ALastAttemptGoesToAMemberThatHasShownThatItWorks) {
  table_.Acknowledged(SessionId(3), {Offsets(0, 1), kAccept}, {});
  EXPECT_FALSE(MayGetLast(4, 0));
  for (const uint64_t id : {3, 4})
    table_.Acknowledged(SessionId(id), {Offsets(1, 2), kRelease}, {});
  EXPECT_FALSE(MayGetLast(4, 0));
  table_.Remove(SessionId(4), /*has_crashed=*/false, {});
  table_.Add(SessionId(5), {{MemberKey(5)}, {}}, {});
  EXPECT_FALSE(MayGetLast(5, 0));
  EXPECT_TRUE(MayGetLast(3, 0));
}

TEST_F(SessionTableTest, TheReplacementOfABrokenMemberGetsTheLastAttempts) {
  for (const uint64_t id : {3, 4})
    table_.Acknowledged(SessionId(id), {Offsets(0, 5), kRelease}, {});
  table_.Remove(SessionId(4), /*has_crashed=*/false, {});
  table_.Add(SessionId(5), {{MemberKey(5)}, {}}, {});
  EXPECT_FALSE(MayGetLast(3, 0));
  EXPECT_TRUE(MayGetLast(5, 0));
}

}  // namespace
}  // namespace conclave::share
