#include "tests/fuzz/targets.h"

#include <glog/logging.h>
#include <gtest/gtest.h>

#include "common/base/random/random.h"

namespace conclave::fuzz {
namespace {

class TargetTest : public testing::TestWithParam<Target> {
 protected:
  TargetTest() { FLAGS_minloglevel = google::GLOG_FATAL; }
};

// A target whose sample is refused would fuzz only the first check.
TEST_P(TargetTest, AcceptsItsSample) { EXPECT_TRUE(GetParam().Run("")); }

TEST_P(TargetTest, AcceptsSomeDamageAndRefusesOther) {
  constexpr int kInputs = 500;
  Random random(1);
  int accepted = 0;
  for (int i = 0; i < kInputs; ++i) {
    std::string input(random.Between(1, 200), '\0');
    for (char& byte : input) byte = static_cast<char>(random.Next());
    accepted += GetParam().Run(input);
  }
  EXPECT_GT(accepted, 0);
  EXPECT_LT(accepted, kInputs);
}

INSTANTIATE_TEST_SUITE_P(All, TargetTest, testing::ValuesIn(kTargets),
                         [](const auto& info) { return info.param.name; });

}  // namespace
}  // namespace conclave::fuzz
