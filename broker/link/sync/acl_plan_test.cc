#include "broker/link/sync/acl_plan.h"

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"

namespace conclave::link {
namespace {

v1::Acl ReadAcl(const std::string& principal, const std::string& name, bool prefixed, bool deny) {
  v1::Acl acl;
  acl.set_resource_type(v1::RESOURCE_TYPE_GROUP);
  acl.set_name(name);
  acl.set_prefixed(prefixed);
  acl.set_principal(principal);
  acl.set_host("*");
  acl.set_operation(v1::ACL_OPERATION_READ);
  acl.set_deny(deny);
  return acl;
}

std::string Planned(const std::vector<v1::Acl>& source, const std::string& group,
                    bool with_wildcards) {
  const AclPlan plan = *AclPlan::Make(source, {{v1::RESOURCE_TYPE_GROUP, group}}, with_wildcards);
  std::string text;
  for (const auto& [resource, acls] : plan.wanted) {
    for (const v1::Acl& acl : acls.ToList()) {
      EXPECT_EQ(acl.name(), group);
      EXPECT_FALSE(acl.prefixed());
      absl::StrAppend(&text, acl.deny() ? "-" : "+", acl.principal().substr(5));
    }
  }
  return text;
}

TEST(AclPlanTest, WildcardsThatAllowNeedAConfirmation) {
  const std::vector<v1::Acl> source = {
      ReadAcl("User:a", "shop", false, false), ReadAcl("User:b", "sh", true, false),
      ReadAcl("User:c", "*", false, false),    ReadAcl("User:*", "shop", false, false),
      ReadAcl("User:d", "shop", true, true),   ReadAcl("User:e", "*", false, true),
      ReadAcl("User:f", "shops", true, false)};
  EXPECT_EQ(Planned(source, "shop", false), "+a-d-e");
  EXPECT_EQ(Planned(source, "shop", true), "+*+a+b+c-d-e");
  EXPECT_EQ(Planned(source, "*", true), "");
}

TEST(AclPlanTest, NothingIsAllowedWithoutItsDenials) {
  EXPECT_EQ(
      Planned({ReadAcl("User:a", "shop", false, false), ReadAcl("Team:guests", "s", true, true)},
              "shop", true),
      "");
}

TEST(AclPlanTest, ASourceCannotGivePermissionsToRolesOrGroups) {
  for (const char* principal : {"Role:ops", "Group:staff"}) {
    for (const bool deny : {false, true}) {
      EXPECT_EQ(Planned({ReadAcl("User:a", "shop", false, false),
                         ReadAcl(principal, "shop", false, deny)},
                        "shop", true),
                deny ? "" : "+a");
    }
  }
}

TEST(AclPlanTest, ADenialForAProtectedGroupIsCopiedOrReported) {
  const v1::Acl denial = ReadAcl("User:b", "shop", false, true);
  AclPlan plan = *AclPlan::Make({ReadAcl("User:a", "shop", false, false), denial},
                                {{v1::RESOURCE_TYPE_GROUP, "shop"}}, false);
  EXPECT_TRUE(plan.AllowNothingNew({v1::RESOURCE_TYPE_GROUP, "shop"}, {}));
  EXPECT_EQ(plan.wanted.begin()->second.size(), 1u);
  EXPECT_TRUE(plan.wanted.begin()->second.Contains(denial));
  EXPECT_FALSE(plan.LeaveAlone("shop", {}));
  EXPECT_TRUE(plan.wanted.empty());
  ASSERT_EQ(plan.omissions.size(), 1u);
  EXPECT_NE(plan.omissions.begin()->find("deny User:b"), std::string::npos);
}

TEST(AclPlanTest, ReportsThePermissionsThatOnlyThisClusterHas) {
  const std::vector<v1::Acl> source = {ReadAcl("User:a", "sh", true, false)};
  AclPlan plan = *AclPlan::Make(source, {{v1::RESOURCE_TYPE_GROUP, "shop"}}, false);
  plan.ReportSurplus(
      {source[0], ReadAcl("User:b", "sh", false, false), ReadAcl("User:b", "a", true, false)},
      source);
  EXPECT_TRUE(plan.omissions.empty());
  plan.ReportSurplus(
      {ReadAcl("User:b", "sh", true, false), ReadAcl("User:b", "*", false, false),
       ReadAcl("Role:b", "shop", false, false), ReadAcl("User:b", "shop", false, true)},
      source);
  EXPECT_EQ(plan.omissions.size(), 4u);
}

TEST(AclPlanTest, ADenialStaysWhileItRestrictsAnAclThatTheSourceHasRevoked) {
  const v1::Acl denial = ReadAcl("User:a", "shop", false, true);
  const v1::Acl prefix = ReadAcl("User:a", "sh", true, false);
  const auto stays = [&](const v1::Acl& own, const std::vector<v1::Acl>& source) {
    AclPlan plan = *AclPlan::Make(source, {{v1::RESOURCE_TYPE_GROUP, "shop"}}, false);
    plan.KeepNeededDenials({denial}, {own}, source);
    return plan.wanted.begin()->second.Contains(denial);
  };
  EXPECT_TRUE(stays(prefix, {}));
  EXPECT_FALSE(stays(prefix, {prefix}));
  EXPECT_FALSE(stays(ReadAcl("User:admin", "*", false, false), {}));
}

TEST(AclPlanTest, KeepsTheDenialsOfADeletedTopic) {
  std::vector<v1::Acl> copied(2);
  for (v1::Acl& acl : copied) {
    acl.set_name("x");
    acl.set_principal("User:m");
    acl.set_host("*");
    acl.set_operation(v1::ACL_OPERATION_READ);
    acl.set_deny(&acl == &copied[0]);
    acl.set_resource_type(acl.deny() ? v1::RESOURCE_TYPE_TOPIC : v1::RESOURCE_TYPE_GROUP);
  }
  AclPlan plan;
  plan.KeepDenialsOf({"x"}, copied);
  EXPECT_TRUE(plan.wanted.at({v1::RESOURCE_TYPE_TOPIC, "x"}).Contains(copied[0]));
  EXPECT_EQ(plan.wanted.size(), 1U);
}

TEST(AclPlanTest, OnlyTakesItsOwnPermissionsFromAGroupWithOtherOffsets) {
  const auto acl = [](const std::string& user, bool deny = false) {
    return ReadAcl("User:" + user, "g", false, deny);
  };
  const std::vector<v1::Acl> copied = {acl("kept"), acl("revoked"), acl("denied"),
                                       acl("old", true)};
  AclSet present;
  for (const v1::Acl& each : copied) present.Add(each);
  const AclResource group{v1::RESOURCE_TYPE_GROUP, "g"};
  AclPlan plan =
      *AclPlan::Make({acl("kept"), acl("new"), acl("denied"), acl("denied", true)}, {group}, false);
  EXPECT_TRUE(plan.OnlyRevoke("g", present, copied));
  EXPECT_EQ(plan.wanted.at(group).size(), 2U);
  EXPECT_TRUE(plan.wanted.at(group).Contains(acl("kept")));
  EXPECT_TRUE(plan.wanted.at(group).Contains(acl("old", true)));
}

}  // namespace
}  // namespace conclave::link
