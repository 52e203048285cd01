#include "common/data/link/name_filter.h"

#include "common/base/error/error.h"
#include "gmock/gmock.h"

namespace conclave {
namespace {

TEST(NameFilterTest, MatchesWholeNamesAndNoInternalTopics) {
  v1::LinkSettings settings;
  EXPECT_TRUE(NameFilter(settings).SelectsTopic("_schemas"));
  EXPECT_FALSE(NameFilter(settings).SelectsTopic("__consumer_offsets"));
  settings.set_topics("a|b.*");
  settings.set_excluded_topics(".*-test");
  settings.set_groups("*");
  const NameFilter filter(settings);
  EXPECT_TRUE(filter.SelectsTopic("bills"));
  EXPECT_FALSE(filter.SelectsTopic("ab"));
  EXPECT_FALSE(filter.SelectsTopic("bills-test"));
  EXPECT_FALSE(filter.SelectsGroup("g"));
  EXPECT_EQ(ErrorCodeOf(filter.Check()), v1::INVALID_REGULAR_EXPRESSION);
}

}  // namespace
}  // namespace conclave
