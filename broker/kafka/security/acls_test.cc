#include "broker/kafka/security/acls.h"

#include <gtest/gtest.h>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/base/protobuf/printing.h"
#include "common/network/rpc/security_methods.h"

namespace conclave::kafka {
namespace {

using KafkaAclsTest = KafkaTest;

TEST_F(KafkaAclsTest, AnUnknownValueInAFilterDeletesNothing) {
  const auto received =
      Provide(security_methods::kDeleteAcls, [](const v1::DeleteAclsRequest& request) {
        v1::DeleteAclsResponse response;
        for (int i = 0; i < request.filters_size(); ++i)
          response.add_results()->add_deleted()->set_prefixed(true);
        return response;
      });
  DeleteAclsRequest request;
  request.filters = {{0, std::nullopt, 1, std::nullopt, std::nullopt, 1, 1},
                     {2, "t", 2, std::nullopt, "*", 1, 2}};
  const DeleteAclsResponse response = Ask(3, request);
  EXPECT_EQ(response.filter_results.at(0).error_code, ErrorCode::kInvalidRequest);
  EXPECT_EQ(response.filter_results.at(1).matching_acls.at(0).pattern_type, 4);
  EXPECT_EQ(MessageAsText(received->at(0)),
            "filters { resource_type: RESOURCE_TYPE_TOPIC name: \"t\" pattern: MATCH host: \"*\" "
            "deny: true }");
}

}  // namespace

}  // namespace conclave::kafka
