#include "controller/security/acl_changes.h"

#include <gtest/gtest.h>

#include "common/data/metadata/testing.h"

namespace conclave::controller {
namespace {

using conclave::metadata_testing::AclFor;

v1::Acl Reading(const char* name, bool deny) {
  return AclFor("u", v1::ACL_OPERATION_READ, v1::RESOURCE_TYPE_TOPIC, name, deny);
}

TEST(AclChangesTest, DenialsAreAddedFirstAndRemovedLast) {
  v1::CreateAclsRequest create;
  for (const v1::Acl& acl :
       {Reading("*", false), Reading("t", true), Reading("*", false), Reading("", false)})
    *create.add_acls() = acl;
  AclSet acls;
  const auto created = CreateAcls(acls, create, Now());
  EXPECT_EQ(created->response.errors(3).code(), v1::INVALID_REQUEST);
  ASSERT_EQ(created->batches.at(0).records_size(), 2);
  EXPECT_TRUE(created->batches[0].records(0).acl().acl().deny());
  for (const auto& record : created->batches[0].records()) acls.Add(record.acl().acl());
  EXPECT_TRUE(CreateAcls(acls, create, Now())->batches.empty());

  v1::DeleteAclsRequest remove;
  remove.add_filters()->set_name("t");
  remove.add_filters();
  const auto deleted = DeleteAcls(acls, remove, Now());
  EXPECT_EQ(deleted->response.results(1).deleted_size(), 1);
  EXPECT_TRUE(deleted->batches.at(0).records(1).acl().acl().deny());
}

TEST(AclChangesTest, AnExplanationNamesTheDenialThatWins) {
  AclSet acls;
  acls.Add(Reading("logs", false));
  acls.Add(Reading("lo*", true));
  v1::ExplainAccessRequest request;
  request.set_principal("User:u");
  request.set_resource_type(v1::RESOURCE_TYPE_TOPIC);
  request.set_name("logs");
  EXPECT_FALSE(ExplainAccess(acls, UserSet(), request).ok());
  request.set_operation(v1::ACL_OPERATION_READ);
  EXPECT_FALSE(ExplainAccess(acls, UserSet(), request)->allowed());
  EXPECT_EQ(ExplainAccess(acls, UserSet(), request)->acl().name(), "lo");
}

}  // namespace

}  // namespace conclave::controller
