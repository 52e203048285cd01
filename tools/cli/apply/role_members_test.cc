#include "tools/cli/apply/role_members.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(RoleMembersTest, TheAclOfARoleAllowsMoreWhileTheRoleHasAFurtherMember) {
  const RoleMembers::Set one = {{"staff", "ada"}};
  const RoleMembers::Set two = {{"staff", "ada"}, {"staff", "bob"}};
  EXPECT_TRUE(MayAllowMore("Role:staff", one, two, {}));
  EXPECT_FALSE(MayAllowMore("Role:staff", two, one, {}));
  EXPECT_FALSE(MayAllowMore("Role:other", one, two, {}));
  EXPECT_FALSE(MayAllowMore("User:staff", one, two, {}));
}

TEST(RoleMembersTest, EachAclOfAUserAllowsMoreWhileTheUserLacksADenyingRole) {
  const RoleMembers::Set actual = {{"staff", "bob"}};
  const RoleMembers::Set meant = {{"staff", "bob"}, {"guest", "bob"}};
  for (const char* principal : {"User:bob", "User:*", "Role:staff", "Group:any"}) {
    EXPECT_TRUE(MayAllowMore(principal, meant, actual, {"guest"})) << principal;
    EXPECT_FALSE(MayAllowMore(principal, meant, actual, {"staff"})) << principal;
  }
  for (const char* principal : {"User:ada", "Role:guest"})
    EXPECT_FALSE(MayAllowMore(principal, meant, actual, {"guest"})) << principal;
}

}  // namespace
}  // namespace conclave::tools
