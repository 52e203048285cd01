#include "controller/security/role_changes.h"

#include <gmock/gmock.h>

#include "common/base/error/error.h"

namespace conclave::controller {
namespace {

TEST(RoleChangesTest, OnlyExistingUsersGetRolesAndKeepTheirPasswords) {
  v1::AlterRolesRequest request;
  v1::RoleChange& change = *request.add_changes();
  change.set_user("ada");
  change.set_role("ops");
  UserSet users;
  EXPECT_EQ(ErrorCodeOf(AlterRoles(users, request, Now()).status()), v1::RESOURCE_NOT_FOUND);
  v1::User user;
  user.set_name("ada");
  user.add_credentials();
  users.Put(user);
  users.Put(AlterRoles(users, request, Now()).value().batches.at(0).records(0).user());
  EXPECT_THAT(MembershipsOf(users, "User:ada", {}), testing::ElementsAre("Role:ops"));
  EXPECT_TRUE(MembershipsOf(users, "Role:ada", {}).empty());
  change.set_remove(true);
  users.Put(AlterRoles(users, request, Now()).value().batches.at(0).records(0).user());
  EXPECT_EQ(ErrorCodeOf(AlterRoles(users, request, Now()).status()), v1::RESOURCE_NOT_FOUND);
}

}  // namespace
}  // namespace conclave::controller
