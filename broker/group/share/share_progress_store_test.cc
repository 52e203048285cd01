#include "broker/group/share/share_progress_store.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "broker/group/share/share_harness.h"
#include "broker/share/progress.h"
#include "broker/share/progress_protos.h"
#include "broker/share/types.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"

namespace conclave::group {
namespace {

class ShareProgressStoreTest : public ShareHarness {
 protected:
  ShareProgressStoreTest() {
    Heartbeat("a", 0);
    Claim(3);
  }
};

TEST_F(ShareProgressStoreTest, ANewLeaderGetsTheProgressAndFencesTheOldOne) {
  const share::Pages pages = {{0, {Range(5, 7)}}, {1, {Range(1030, 1031)}}};
  EXPECT_EQ(Store(1, 2000, pages), v1::NONE);
  FailOver();
  EXPECT_EQ(Store(2, 2001), v1::NONE);
  const share::ClaimId old = claim_;
  const share::Progress loaded = share::FromProto(Claim(4).progress());
  EXPECT_EQ(loaded.pages, pages);
  EXPECT_EQ(loaded.end.offset, Offset(2001));
  claim_ = old;
  EXPECT_EQ(Store(1, 2002), v1::FENCED_STATE_EPOCH);
  Claim(3);
  EXPECT_EQ(code(), v1::FENCED_LEADER_EPOCH);
}

TEST_F(ShareProgressStoreTest, ARepeatWritesNothingButWaitsForTheCommit) {
  hold_commits = true;
  EXPECT_EQ(Store(1, 9, {{0, {Range(5, 7)}}}), std::nullopt);
  EXPECT_EQ(Store(2, 9, {{0, {}}}), std::nullopt);
  EXPECT_EQ(Store(1, 9, {{0, {Range(5, 7)}}}), std::nullopt);
  Commit();
  EXPECT_EQ(code(), v1::NONE);
  EXPECT_EQ(Progress().start_offset(), Offset(9));
}

TEST_F(ShareProgressStoreTest, AFailedUpdateCanBeSentAgain) {
  fail_appends = MakeError(v1::NOT_ENOUGH_REPLICAS, "test");
  EXPECT_EQ(Store(1, 9), v1::NOT_ENOUGH_REPLICAS);
  fail_appends = absl::OkStatus();
  EXPECT_EQ(Store(1, 9), v1::NONE);
  EXPECT_EQ(Progress().end.offset, Offset(9));
}

TEST_F(ShareProgressStoreTest, WritesOnlyChangedPagesUnderFewKeys) {
  Store(1, 9, {{0, {Range(5, 7)}}});
  std::set<std::string> keys;
  for (int64_t page = 2; page < 50; ++page) {
    const int64_t first = page * share::kOffsetsPerPage;
    ASSERT_EQ(Store(static_cast<uint64_t>(page), first + 1,
                    {{page - 1, {}}, {page, {Range(first, first + 1)}}}),
              v1::NONE);
    for (const auto& record : log().back().records) keys.insert(record.key);
  }
  EXPECT_EQ(keys.size(), 2u);
  EXPECT_EQ(Stored()->ranges, 2u);
}

TEST_F(ShareProgressStoreTest, RefusesMalformedUpdates) {
  Store(1, 9, {{0, {Range(5, 7)}}});
  share::StoredRange unknown = Range(5, 7);
  unknown.reason = static_cast<share::ArchiveReason>(9);
  EXPECT_EQ(Store(2, 9, {{0, {unknown}}}), v1::INVALID_REQUEST);
  EXPECT_EQ(Store(2, 6), v1::INVALID_REQUEST);
  EXPECT_EQ(Store(2, INT64_MAX), v1::INVALID_REQUEST);
  EXPECT_EQ(Store(3, 9), v1::FENCED_STATE_EPOCH);
  EXPECT_EQ(Store(2, 6, {{0, {Range(5, 6)}}}), v1::NONE);
}

TEST_F(ShareProgressStoreTest, KnowsWhichPartitionsWereAddedLater) {
  SetTopic("t", 3);
  FailOver();
  EXPECT_FALSE(Claim(0, std::nullopt, 1).has_progress());
  EXPECT_FALSE(Claim(0, 0, 1).is_new_partition());
  EXPECT_TRUE(Claim(0, std::nullopt, 2).is_new_partition());
  Claim(0, 0, 3);
  EXPECT_EQ(code(), v1::UNKNOWN_TOPIC_OR_PARTITION);
}

}  // namespace
}  // namespace conclave::group
