#include "controller/security/user_changes.h"

#include <gtest/gtest.h>

#include <string>

#include "common/base/error/error.h"
#include "common/base/protobuf/printing.h"

namespace conclave::controller {
namespace {

class UserChangesTest : public testing::Test {
 protected:
  static v1::UserChange Setting(const std::string& name, v1::ScramMechanism mechanism,
                                int iterations = 4096) {
    v1::UserChange change;
    change.set_name(name);
    v1::NewPassword& password = *change.add_set();
    password.set_mechanism(mechanism);
    password.set_iterations(iterations);
    password.set_salt("salt");
    password.set_salted_password(
        std::string(mechanism == v1::SCRAM_MECHANISM_SHA_256 ? 32 : 64, 'p'));
    return change;
  }
  v1::ErrorCode Apply(const v1::UserChange& asked, int times = 1) {
    v1::AlterUsersRequest request;
    for (int i = 0; i < times; ++i) *request.add_changes() = asked;
    const auto change = AlterUsers(
        users_, AclSet(), request,
        [](const v1::NewPassword& password) {
          v1::ScramCredential credential;
          credential.set_mechanism(password.mechanism());
          credential.set_stored_key("key");
          return credential;
        },
        Now());
    for (const auto& batch : change->batches) users_.Put(batch.records(0).user());
    return change->response.errors(0).code();
  }

  UserSet users_;
};

TEST_F(UserChangesTest, TheNewestPasswordComesLastAndIsNeverDescribed) {
  for (const auto mechanism :
       {v1::SCRAM_MECHANISM_SHA_256, v1::SCRAM_MECHANISM_SHA_512, v1::SCRAM_MECHANISM_SHA_256}) {
    ASSERT_EQ(Apply(Setting("ada", mechanism)), v1::NONE);
  }
  EXPECT_EQ(MessageAsText(DescribeUsers(users_).users(0)),
            "name: \"ada\" credentials { mechanism: SCRAM_MECHANISM_SHA_512 } credentials { "
            "mechanism: SCRAM_MECHANISM_SHA_256 }");
  v1::UserChange removal;
  removal.set_name("ada");
  removal.set_remove_all(true);
  EXPECT_EQ(Apply(removal), v1::NONE);
  EXPECT_EQ(Apply(removal), v1::RESOURCE_NOT_FOUND);
}

TEST_F(UserChangesTest, ABadChangeChangesNothing) {
  EXPECT_EQ(Apply(Setting("ada", v1::SCRAM_MECHANISM_SHA_256, 1)), v1::UNACCEPTABLE_CREDENTIAL);
  EXPECT_EQ(Apply(Setting("ada", v1::SCRAM_MECHANISM_SHA_256), 2), v1::DUPLICATE_RESOURCE);
  for (const char* name : {"", "*", "a:b", "a\n"})
    EXPECT_EQ(Apply(Setting(name, v1::SCRAM_MECHANISM_SHA_256)), v1::UNACCEPTABLE_CREDENTIAL);
  EXPECT_TRUE(users_.users().empty());
}

}  // namespace

}  // namespace conclave::controller
