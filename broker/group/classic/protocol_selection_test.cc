#include "broker/group/classic/protocol_selection.h"

#include <gtest/gtest.h>

namespace conclave::group {
namespace {

ClassicGeneration GroupThatPrefers(const std::vector<std::vector<std::string>>& preferences) {
  ClassicGeneration group;
  group.leader = "0";
  for (size_t i = 0; i < preferences.size(); ++i) {
    for (const std::string& name : preferences[i])
      group.members[std::to_string(i)].protocols.push_back({name, ""});
  }
  return group;
}

TEST(ProtocolSelection, MembersVoteAmongTheCommonProtocols) {
  EXPECT_EQ(SelectProtocol(GroupThatPrefers({{"a", "b"}, {"x", "b", "a"}, {"x", "b", "a"}})), "b");
  EXPECT_EQ(SelectProtocol(GroupThatPrefers({{"b", "a"}, {"a", "b"}})), "b");
  EXPECT_EQ(SelectProtocol(GroupThatPrefers({{"a"}, {"b"}})), "");
}

TEST(ProtocolSelection, ANewMemberNeedsAProtocolThatAllSupport) {
  const ClassicGeneration group = GroupThatPrefers({{"a", "b"}, {"b", "c"}});
  EXPECT_TRUE(SharesProtocol(group, {{"x", ""}, {"b", ""}}));
  EXPECT_FALSE(SharesProtocol(group, {{"a", ""}, {"c", ""}}));
}

}  // namespace

}  // namespace conclave::group
