#include "tools/cli/apply/acl_section.h"

#include <gtest/gtest.h>

#include "tools/cli/apply/acl_table.h"

namespace conclave::tools {
namespace {

// Plans the way from the ACLs of one table to those of a file.
Plan PlanAcls(const std::string& current, const std::string& file, ApplyOptions options = {}) {
  AclSection section;
  section.SetCurrent(AclsFromTable(FileTable::Parse(current, "current").value()).value());
  EXPECT_TRUE(section.Read(FileTable::Parse(file, "f").value()).ok());
  Plan plan;
  section.AddPrerequisites(options, nullptr, plan);
  EXPECT_TRUE(section.AddToPlan(options, nullptr, plan).ok());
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
