#include "tools/cli/topic/reassign_arguments.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

ReassignArguments ForAllTopics() {
  ReassignArguments arguments;
  arguments.all = true;
  return arguments;
}

TEST(ReassignArgumentsTest, ParsesTheDirectory) {
  ReassignArguments arguments = ForAllTopics();
  for (const char* text : {"", "/a", "2", "2:", "2:a", ":/a", "x:/a", "-1:/a"}) {
    arguments.directory = text;
    EXPECT_NE(arguments.Problem(), "") << text;
  }
  arguments.directory = "2:/a:/b";
  ASSERT_EQ(arguments.Problem(), "");
  const v1::ReassignPartitionsRequest request = arguments.RequestFor("t", 1);
  EXPECT_EQ(request.directory().broker_id(), 2);
  EXPECT_EQ(request.directory().path(), "/a:/b");
  EXPECT_FALSE(request.has_bytes_per_second());
}

TEST(ReassignArgumentsTest, ThrottleAloneChangesTheLimit) {
  ReassignArguments arguments = ForAllTopics();
  EXPECT_NE(arguments.Problem(), "");
  arguments.throttle = 0;
  ASSERT_EQ(arguments.Problem(), "");
  EXPECT_TRUE(arguments.RequestFor("t", 1).has_bytes_per_second());
  arguments.automatic = true;
  EXPECT_NE(arguments.Problem(), "");
}

TEST(ReassignArgumentsTest, AllowsOnlyOneAction) {
  ReassignArguments arguments = ForAllTopics();
  arguments.cancel = true;
  ASSERT_EQ(arguments.Problem(), "");
  EXPECT_TRUE(arguments.RequestFor("t", 1).cancel());
  arguments.without = {1};
  EXPECT_NE(arguments.Problem(), "");
}

}  // namespace
}  // namespace conclave::tools
