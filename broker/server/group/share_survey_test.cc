#include "broker/server/group/share_survey.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

TEST(ShareSurveyTest, EachGroupGetsAnAgeBeforeAnyGetsASecond) {
  std::vector<ShareStatus> statuses = {{"a", {}}, {"a", {}}, {"b", {}}, {"idle", {}}};
  statuses[0].partition.set_waiting(5);
  statuses[1].partition.set_waiting(9);
  statuses[2].partition.set_locked(1);
  EXPECT_EQ(SelectForAges(statuses, 9), (std::vector<size_t>{0, 1, 2}));
  EXPECT_EQ(SelectForAges(statuses, 2), (std::vector<size_t>{1, 2}));
}

}  // namespace
}  // namespace conclave::broker
