#include "tools/cli/base/cut_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace conclave::tools {
namespace {

TEST(CutTextTest, WarnsOfEachLimitOfAnAsynchronousCopy) {
  const std::string text = CutConsequences(v1::CutReport(), v1::CutChoice());
  for (const char* limit :
       {"suppress()", "Flink", "no offset there", "Retention and compaction", "set it back again"})
    EXPECT_THAT(text, testing::HasSubstr(limit));
}

}  // namespace
}  // namespace conclave::tools
