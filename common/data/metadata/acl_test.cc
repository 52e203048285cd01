#include "common/data/metadata/acl.h"

#include <gtest/gtest.h>

#include <functional>

#include "common/base/protobuf/printing.h"
#include "common/data/metadata/secrets.h"
#include "common/data/metadata/testing.h"

namespace conclave {
namespace {

using conclave::metadata_testing::AclFor;

TEST(AclTest, AnAclThatCouldNeverMatchIsRefused) {
  const auto is_valid = [](const std::function<void(v1::Acl&)>& change) {
    v1::Acl acl = AclFor("u", v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, "t");
    change(acl);
    return CheckAcl(acl).ok();
  };
  EXPECT_TRUE(is_valid([](v1::Acl& acl) { acl.set_host("::1"); }));
  EXPECT_FALSE(is_valid([](v1::Acl& acl) { acl.set_host("example.com"); }));
  EXPECT_FALSE(is_valid([](v1::Acl& acl) { acl.set_principal("alice"); }));
  EXPECT_FALSE(is_valid([](v1::Acl& acl) { acl.set_principal("User:"); }));
  EXPECT_FALSE(is_valid([](v1::Acl& acl) { acl.set_name(""); }));
  EXPECT_FALSE(is_valid([](v1::Acl& acl) { acl.set_operation(static_cast<v1::AclOperation>(1)); }));
  EXPECT_FALSE(is_valid([](v1::Acl& acl) { acl.set_resource_type(v1::RESOURCE_TYPE_CLUSTER); }));
}

TEST(AclTest, OnlyThePatternMatchFollowsPrefixesAndWildcards) {
  const v1::Acl prefixed =
      AclFor("u", v1::ACL_OPERATION_DESCRIBE_CONFIGS, v1::RESOURCE_TYPE_TOPIC, "lo*");
  const v1::Acl all = AclFor("u", v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, "*");
  EXPECT_EQ(ToText(prefixed),
            "allow User:u: describe-configs on every topic that starts with \"lo\"");
  v1::AclFilter filter;
  EXPECT_TRUE(Matches(filter, prefixed));
  filter.set_name("logs");
  EXPECT_FALSE(Matches(filter, prefixed) || Matches(filter, all));
  filter.set_pattern(v1::AclFilter::MATCH);
  EXPECT_TRUE(Matches(filter, prefixed) && Matches(filter, all));
  filter.set_deny(true);
  EXPECT_FALSE(Matches(filter, all));
}

TEST(SecretsTest, AreClearedAtAnyDepth) {
  v1::MetadataBatch batch;
  v1::ScramCredential& credential = *batch.add_records()->mutable_user()->add_credentials();
  credential.set_iterations(4096);
  credential.set_salt("s");
  credential.set_stored_key("k");
  credential.set_server_key("k");
  ClearSecrets(batch);
  EXPECT_EQ(MessageAsText(credential), "iterations: 4096");
}

}  // namespace

}  // namespace conclave
