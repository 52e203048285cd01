#include "tools/cli/apply/acl_section.h"

#include <gtest/gtest.h>

#include "tools/cli/apply/acl_table.h"

namespace conclave::tools {
namespace {

// Plans the way from the ACLs of one table to those of a file. If roles have members, the plan has
// the entry "role" where they change.
Plan PlanAcls(const std::string& current, const std::string& file, ApplyOptions options = {},
              const RoleMembers& members = {}) {
  AclSection section(std::make_shared<RoleMembers>(members));
  section.SetCurrent(AclsFromTable(FileTable::Parse(current, "current").value()).value());
  EXPECT_TRUE(section.Read(FileTable::Parse(file, "f").value()).ok());
  Plan plan;
  EXPECT_TRUE(section.AddToPlan(options, nullptr, plan).ok());
  if (members.current != members.wanted)
    plan.AddRequest({{PlannedChange::Action::kAdd, "role", "changes"}}, nullptr);
  section.AddLastRequests(options, nullptr, plan);
  return plan;
}

TEST(AclSectionTest, AddsDenialsFirstAndRemovesLast) {
  const Plan plan = PlanAcls("user = 'a'\ntopic = ['kept', 'old']\noperation = 'read'", R"(acl = [
      {user = 'a', topic = ['kept', 'new'], operation = 'read'},
      {user = 'a', topic = 'new', operation = 'read'},
      {user = 'b', topic = 'new', operation = 'read', deny = true}])");
  EXPECT_EQ(plan.ToText(),
            "+ acl deny User:b: read on topic \"new\"\n"
            "+ acl allow User:a: read on topic \"new\"\n"
            "- acl allow User:a: read on topic \"old\"\n");
}

TEST(AclSectionTest, CanKeepADenialAndAddsThatOfARoleOnce) {
  const Plan plan = PlanAcls("user = 'thief'\ntopic = 't'\noperation = 'read'\ndeny = true",
                             "acl = [{role = 'r', topic = 't', operation = 'read', deny = true}]",
                             {.keep_denials = true});
  EXPECT_EQ(plan.ToText(), "+ acl deny Role:r: read on topic \"t\"\n");
}

TEST(AclSectionTest, ANewMemberOfARoleNeverGetsWhatTheFileForbids) {
  const Plan plan = PlanAcls("role = 'staff'\ntopic = ['*', 'old']\noperation = 'read'", R"(acl = [
      {role = 'staff', topic = '*', operation = 'read'},
      {user = 'bob', topic = 'secret', operation = 'read', deny = true}])",
                             {}, {.current = {}, .wanted = {{"staff", "bob"}}});
  EXPECT_EQ(plan.ToText(),
            "+ acl deny User:bob: read on topic \"secret\"\n"
            "- acl allow Role:staff: read on topic \"old\"\n"
            "+ role changes\n");
}

TEST(AclSectionTest, AFormerMemberNeverGetsTheNewPermissionsOfARole) {
  const Plan plan = PlanAcls("role = 'staff'\ntopic = 't'\noperation = 'read'",
                             "acl = [{role = 'staff', topic = ['t', 'new'], operation = 'read'}]",
                             {}, {.current = {{"staff", "bob"}}, .wanted = {}});
  EXPECT_EQ(plan.ToText(), "+ role changes\n+ acl allow Role:staff: read on topic \"new\"\n");
}

TEST(AclSectionTest, AUserKeepsAPermissionThatMovesToARole) {
  const Plan plan = PlanAcls("user = 'bob'\ntopic = 't'\noperation = 'read'",
                             "acl = [{role = 'staff', topic = 't', operation = 'read'}]", {},
                             {.current = {}, .wanted = {{"staff", "bob"}}});
  EXPECT_EQ(plan.ToText(),
            "+ acl allow Role:staff: read on topic \"t\"\n"
            "+ role changes\n"
            "- acl allow User:bob: read on topic \"t\"\n");
}

TEST(AclSectionTest, AnAdministratorIsProtected) {
  const std::string admin = "user = 'a'\nadmin = true\n";
  EXPECT_EQ(PlanAcls(admin, "acl = []").Errors().size(), 1);
  const std::string denial =
      "[[acl]]\nuser = '*'\ncluster = true\noperation = 'alter'\ndeny = true";
  EXPECT_EQ(PlanAcls(admin, "[[acl]]\n" + admin + denial).Errors().size(), 1);
  const Plan allowed = PlanAcls(admin, "acl = []", {.allow_admin_removal = true});
  EXPECT_TRUE(allowed.Errors().empty());
  EXPECT_EQ(allowed.changes().back().name, "allow User:a: all on the cluster");
}

}  // namespace
}  // namespace conclave::tools
