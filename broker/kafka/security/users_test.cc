#include "broker/kafka/security/users.h"

#include <gtest/gtest.h>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/network/rpc/security_methods.h"

namespace conclave::kafka {
namespace {

using KafkaUsersTest = KafkaTest;

TEST_F(KafkaUsersTest, EachNamedUserGetsOneResult) {
  Provide(security_methods::kDescribeUsers, [](const auto&) {
    v1::DescribeUsersResponse response;
    response.add_users()->set_name("ada");
    response.mutable_users(0)->add_credentials()->set_iterations(4096);
    return response;
  });
  DescribeUserScramCredentialsRequest request;
  EXPECT_EQ(Ask(0, request).results.at(0).credential_infos.at(0).iterations, 4096);
  request.users = {{"ada"}, {"ada"}, {"bob"}};
  const DescribeUserScramCredentialsResponse response = Ask(0, request);
  EXPECT_EQ(response.results.at(0).error_code, ErrorCode::kDuplicateResource);
  EXPECT_EQ(response.results.at(1).error_code, ErrorCode::kResourceNotFound);
}

}  // namespace

}  // namespace conclave::kafka
