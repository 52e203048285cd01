#include "broker/kafka/security/quotas.h"

#include <gtest/gtest.h>

#include <cmath>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/base/protobuf/printing.h"
#include "common/network/rpc/security_methods.h"

namespace conclave::kafka {
namespace {

using KafkaQuotasTest = KafkaTest;

TEST_F(KafkaQuotasTest, RefusesUnknownTypesAndKeys) {
  const auto received =
      Provide(security_methods::kAlterQuotas, [](const v1::AlterQuotasRequest& request) {
        v1::AlterQuotasResponse response;
        for (int i = 0; i < request.changes_size(); ++i) response.add_errors();
        return response;
      });
  AlterClientQuotasRequest request;
  request.entries = {{{{"rack", "a"}}, {}},
                     {{{"user", "u"}}, {{"controller_mutation_rate", 5, false}}},
                     {{{"user", "u"}}, {{"consumer_byte_rate", std::nan(""), false}}},
                     {{{"user", std::nullopt}},
                      {{"producer_byte_rate", 1024, false}, {"consumer_byte_rate", 0, true}}}};
  const AlterClientQuotasResponse response = Ask(1, request);
  for (size_t i = 0; i < 4; ++i)
    EXPECT_EQ(response.entries.at(i).error_code,
              i < 3 ? ErrorCode::kInvalidRequest : ErrorCode::kNone);
  EXPECT_EQ(
      MessageAsText(received->at(0)),
      "changes { entity { user: \"\" } produce_bytes_per_second: 1024 fetch_bytes_per_second: 0 }");
}

TEST_F(KafkaQuotasTest, TranslatesTheLimitsForRequestsAndConnections) {
  const auto received = Provide(security_methods::kAlterQuotas, [](const v1::AlterQuotasRequest&) {
    v1::AlterQuotasResponse response;
    response.add_errors();
    response.add_errors();
    return response;
  });
  AlterClientQuotasRequest request;
  request.entries = {{{{"user", "u"}}, {{"request_percentage", 2.5, false}}},
                     {{{"ip", "10.0.0.1"}}, {{"connection_creation_rate", 7, false}}}};
  Ask(1, request);
  EXPECT_EQ(MessageAsText(received->at(0)),
            "changes { entity { user: \"u\" } requests_per_second: 250 } "
            "changes { entity { ip: \"10.0.0.1\" } connections_per_second: 7 }");
}

TEST_F(KafkaQuotasTest, RefusesAFilterThatNoQuotaCanMatch) {
  const auto error_with_user_and = [&](const char* type) {
    DescribeClientQuotasRequest request;
    request.components = {{"user", 0, "a"}, {type, 0, "b"}};
    return Ask(1, request).error_code;
  };
  EXPECT_EQ(error_with_user_and("rack"), ErrorCode::kUnsupportedVersion);
  EXPECT_EQ(error_with_user_and("user"), ErrorCode::kInvalidRequest);
  EXPECT_EQ(error_with_user_and("ip"), ErrorCode::kInvalidRequest);
}

}  // namespace

}  // namespace conclave::kafka
