#include "common/network/rpc/method_rule.h"

#include <gtest/gtest.h>

#include <string>

#include "common/network/rpc/group_methods.h"

namespace conclave {
namespace {

TEST(MethodRuleTest, ComesFromTheProtoFile) {
  const MethodRule rule(group_methods::kDeleteGroup.name);
  EXPECT_EQ(rule.name(), "DeleteGroup");
  EXPECT_EQ(rule.access().operation(), v1::ACL_OPERATION_DELETE);
  EXPECT_EQ(rule.route().to(), v1::Route::COORDINATOR);
  EXPECT_EQ(rule.key_field()->name(), "group");
  v1::DeleteGroupRequest request;
  request.set_group("g");
  EXPECT_EQ(rule.ResourceNameIn(request), "g");
  EXPECT_EQ(rule.NodeIdIn(request), std::nullopt);
}

TEST(MethodRuleDeathTest, AMethodWithoutARuleCannotBeRegistered) {
  EXPECT_DEATH(MethodRule("/grpc.health.v1.Health/Check"), "has no option");
}

}  // namespace

}  // namespace conclave
