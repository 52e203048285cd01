#include "broker/link/promotion/setting_differences.h"

#include "gmock/gmock.h"

namespace conclave::link {
namespace {

TEST(SettingDifferencesTest, NamesOnlyTheDefaultsThatDiffer) {
  EXPECT_THAT(
      DifferencesOfDefaults({}, {{"log.retention.hours", "168"}, {"num.partitions", "1"}}, false),
      ::testing::IsEmpty());
  EXPECT_THAT(DifferencesOfDefaults(
                  {}, {{"log.retention.hours", "168"}, {"log.retention.minutes", "1"}}, false),
              ::testing::ElementsAre(::testing::StartsWith(
                  "log.retention.ms is 60000 at the source, and 604800000 here")));
}

}  // namespace
}  // namespace conclave::link
