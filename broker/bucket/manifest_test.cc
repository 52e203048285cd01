#include "broker/bucket/manifest.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>

#include "broker/bucket/testing/tier_world.h"

namespace conclave::bucket {
namespace {

TEST(ManifestTest, FindsEveryOffsetAndEveryObjectInADeepTree) {
  TierWorld world;
  EXPECT_TRUE(world.Wait(world.manifest().PathTo(Offset()))->empty());
  world.Fill(30);
  const Manifest manifest = world.manifest();
  size_t longest = 0;
  for (Offset offset; offset.value() < world.pointer.end(); offset += 7) {
    const auto path = *world.Wait(manifest.PathTo(offset));
    EXPECT_LE(path.back().first_offset(), offset.value());
    EXPECT_GT(path.back().end_offset(), offset.value());
    longest = std::max(longest, path.size());
    for (const v1::TierExtent& extent : path) {
      ObjectName name = *ObjectName::Parse(extent.contents().object());
      EXPECT_TRUE(*world.Wait(manifest.Uses(name)));
      ++name.serial;
      EXPECT_FALSE(*world.Wait(manifest.Uses(name)));
    }
  }
  EXPECT_EQ(longest, 4u);
  EXPECT_TRUE(world.Wait(manifest.PathTo(Offset(world.pointer.end())))->empty());
}

}  // namespace
}  // namespace conclave::bucket
