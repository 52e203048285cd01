#include "tools/cli/config/deletion_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(DeletionTextTest, GroupsTopicsByTheEffect) {
  v1::AlterConfigsResponse response;
  EXPECT_TRUE(DeletionLines(response).empty());
  for (const char* topic : {"a", "b"}) {
    v1::AddedDeletion& deletion = *response.add_deletions();
    deletion.set_topic(topic);
    deletion.set_effect("X");
  }
  response.set_unlisted_deletions(2);
  EXPECT_THAT(DeletionLines(response),
              testing::ElementsAre("X. This affects:", "  a", "  b",
                                   "Further topics can lose records, but are not listed: 2"));
}

}  // namespace
}  // namespace conclave::tools
