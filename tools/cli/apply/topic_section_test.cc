#include "tools/cli/apply/topic_section.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(TopicSectionTest, DeletesOtherTopicsOnlyWithTheFlagAndNeverInternalOnes) {
  v1::DescribeTopicsResponse current;
  current.add_topics()->set_name("__consumer_offsets");
  current.add_topics()->set_name("old");
  TopicSection section;
  section.SetCurrent(current);
  ASSERT_TRUE(section.Read(FileTable::Parse("topic = []", "f").value()).ok());
  Plan kept;
  ASSERT_TRUE(section.AddToPlan({}, nullptr, kept).ok());
  EXPECT_TRUE(kept.changes().empty());
  EXPECT_THAT(kept.ToText(), ::testing::HasSubstr("are kept: old."));
  Plan deleted;
  ASSERT_TRUE(section.AddToPlan({.delete_topics = true}, nullptr, deleted).ok());
  ASSERT_EQ(deleted.changes().size(), 1);
  EXPECT_EQ(deleted.changes()[0].name, "old");
}

TEST(TopicSectionTest, RefusesNamesThatCollide) {
  const auto file = FileTable::Parse("topic = [{name = 'a.b'}, {name = 'a_b'}]", "f");
  EXPECT_FALSE(TopicSection().Read(file.value()).ok());
}

}  // namespace
}  // namespace conclave::tools
