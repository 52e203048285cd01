#include "tools/cli/apply/acl_table.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

absl::StatusOr<std::vector<v1::Acl>> AclsOf(const std::string& text) {
  return AclsFromTable(FileTable::Parse(text, "f").value().Tables("acl").value().at(0));
}

TEST(AclTableTest, OperationsShareATable) {
  EXPECT_EQ(AclsToToml(AclsOf("[[acl]]\nuser = 'a'\nproducer = true\ntopic-prefix = 't'").value()),
            "\n[[acl]]\nuser = \"a\"\ntopic-prefix = \"t\"\n"
            "operation = [\"create\", \"describe\", \"write\"]\n");
}

TEST(AclTableTest, RefusesAclsThatWouldMatchNothing) {
  for (const std::string lines : {"user = 'a'\ntopic = 't*'", "user = 'User:a'\ntopic = 't'",
                                  "user = 'a,b'\ntopic = 't'", "user = 'a'\ntopics = 't'"}) {
    EXPECT_FALSE(AclsOf("[[acl]]\ndeny = true\noperation = 'read'\n" + lines).ok()) << lines;
  }
}

TEST(AclTableTest, EveryAclCanBeWrittenAndReadAgain) {
  for (const char* principal : {"User:a", "User:*", "User:CN=a,O=b", "User:User:a"}) {
    for (const char* name : {"t", "*", "a,b*"}) {
      for (const auto type : {v1::RESOURCE_TYPE_TOPIC, v1::RESOURCE_TYPE_TRANSACTIONAL_ID}) {
        for (const bool flag : {false, true}) {
          v1::Acl acl;
          acl.set_principal(principal);
          acl.set_resource_type(type);
          acl.set_name(name);
          acl.set_prefixed(flag);
          acl.set_deny(flag);
          acl.set_host(flag ? "::1" : "*");
          acl.set_operation(flag ? v1::ACL_OPERATION_WRITE : v1::ACL_OPERATION_READ);
          const auto read = AclsOf(AclsToToml({acl}));
          ASSERT_TRUE(read.ok()) << read.status();
          ASSERT_EQ(read->size(), 1);
          EXPECT_EQ(read->front().DebugString(), acl.DebugString());
        }
      }
    }
  }
}

}  // namespace
}  // namespace conclave::tools
