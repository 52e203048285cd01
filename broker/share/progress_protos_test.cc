#include "broker/share/progress_protos.h"

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "gmock/gmock.h"

namespace conclave::share {
namespace {

TEST(ProgressProtosTest, KeepsEveryField) {
  const Progress progress{ClaimId(7),
                          LeaderEpoch(3),
                          UpdateNumber(9),
                          {Offset(2000), LeaderEpoch(2)},
                          {1, 2, 3, 4},
                          {{1,
                            {{{Offset(1030), Offset(1033)},
                              2,
                              ArchiveReason::kDeliveryLimit,
                              WallTime::FromUnixMillis(5000),
                              Duration::Seconds(3)}}}}};
  EXPECT_EQ(ToProto(progress).pages(0).ranges(0).reason(), v1::ShareRange::REASON_DELIVERY_LIMIT);
  EXPECT_EQ(FromProto(ToProto(progress)), progress);
}

TEST(ProgressProtosTest, OnlyAnUpdateKeepsEmptyPages) {
  v1::ShareProgress proto;
  proto.add_pages()->set_number(4);
  EXPECT_TRUE(UpdateFromProto(proto).pages.contains(4));
  EXPECT_TRUE(FromProto(proto).pages.empty());
}

TEST(ProgressProtosTest, APageStoresEachStateOnce) {
  std::vector<StoredRange> ranges;
  for (uint32_t offset = 1024; offset < 2048; offset += 2) {
    ranges.push_back({.offsets = {Offset(offset), Offset(offset + 1)},
                      .failures = {1, MemberKey(offset % 8), "error"},
                      .worker = MemberKey(9),
                      .is_locked = true});
  }
  v1::SharePage page = ToProto(1, ranges);
  EXPECT_LT(page.ByteSizeLong(), 1700U);
  EXPECT_EQ(FromProto(page), ranges);
  page.set_layout(2, 99);
  EXPECT_TRUE(FromProto(page).at(0).offsets.empty());
}

}  // namespace
}  // namespace conclave::share
