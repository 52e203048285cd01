#include "broker/bucket/format/extents.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

namespace conclave::bucket {
namespace {

v1::TierExtent ExtentOf(int64_t first, int64_t end, int32_t height = 0) {
  v1::TierExtent extent;
  extent.set_height(height);
  extent.set_first_offset(first);
  extent.set_end_offset(end);
  extent.set_record_bytes(100);
  extent.mutable_contents()->set_object(ObjectName{
      height == 0 ? ObjectKind::kRecords : ObjectKind::kPage,
      Offset(first),
      {}}.ToString());
  extent.mutable_contents()->set_size(10);
  return extent;
}

bool IsValidRoot(int64_t log_start, int64_t end, const std::vector<v1::TierExtent>& extents) {
  v1::TierRoot root;
  root.set_log_start(log_start);
  root.set_end(end);
  root.mutable_extents()->Add(extents.begin(), extents.end());
  return CheckRoot(root, "key").ok();
}

TEST(ExtentsTest, ARootCoversItsOffsetsWithoutGapsOrOverlaps) {
  EXPECT_TRUE(IsValidRoot(5, 5, {}));
  EXPECT_TRUE(IsValidRoot(5, 30, {ExtentOf(0, 10), ExtentOf(10, 30, 1)}));
  EXPECT_FALSE(IsValidRoot(5, 6, {}));
  EXPECT_FALSE(IsValidRoot(5, 30, {ExtentOf(0, 10), ExtentOf(11, 30)}));
  EXPECT_FALSE(IsValidRoot(5, 30, {ExtentOf(0, 10), ExtentOf(9, 30)}));
  EXPECT_FALSE(IsValidRoot(5, 30, {ExtentOf(6, 30)}));
  EXPECT_FALSE(IsValidRoot(5, 30, {ExtentOf(0, 29)}));
  EXPECT_FALSE(IsValidRoot(5, 30, {ExtentOf(0, 30, 1)}));
}

TEST(ExtentsTest, AnExtentCannotPointOutOfItsPartitionOrAtHugeRanges) {
  v1::TierExtent extent = ExtentOf(0, 10);
  extent.mutable_contents()->set_size(uint64_t{1} << 40);
  EXPECT_FALSE(IsValidRoot(0, 10, {extent}));
  extent = ExtentOf(0, 10);
  extent.mutable_contents()->set_object("../1/" + extent.contents().object());
  EXPECT_FALSE(IsValidRoot(0, 10, {extent}));
}

TEST(ExtentsTest, APageMustBeWhatItsParentSays) {
  const v1::TierExtent parent = ExtentOf(0, 10, 1);
  v1::TierPage page;
  EXPECT_FALSE(CheckPage(page, parent, "key").ok());
  *page.add_extents() = ExtentOf(0, 10);
  EXPECT_EQ(CheckPage(page, parent, "key"), absl::OkStatus());
  for (const v1::TierExtent& wrong : {parent, ExtentOf(0, 9)}) {
    *page.mutable_extents(0) = wrong;
    EXPECT_FALSE(CheckPage(page, parent, "key").ok());
  }
}

}  // namespace
}  // namespace conclave::bucket
