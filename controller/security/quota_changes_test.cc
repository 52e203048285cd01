#include "controller/security/quota_changes.h"

#include <gtest/gtest.h>

#include "common/base/protobuf/printing.h"

namespace conclave::controller {
namespace {

TEST(QuotaChangesTest, AChangeKeepsTheOtherLimit) {
  v1::AlterQuotasRequest request;
  v1::QuotaChange& change = *request.add_changes();
  change.set_produce_bytes_per_second(5);
  QuotaSet quotas;
  EXPECT_EQ(AlterQuotas(quotas, request, Now())->response.errors(0).code(), v1::INVALID_REQUEST);
  change.mutable_entity()->set_client_id("");
  quotas.Put(AlterQuotas(quotas, request, Now())->batches.at(0).records(0).quota());
  change.clear_produce_bytes_per_second();
  change.set_fetch_bytes_per_second(7);
  quotas.Put(AlterQuotas(quotas, request, Now())->batches.at(0).records(0).quota());
  EXPECT_EQ(MessageAsText(DescribeQuotas(quotas).quotas(0)),
            "entity { client_id: \"\" } produce_bytes_per_second: 5 fetch_bytes_per_second: 7");
  request.set_validate_only(true);
  EXPECT_TRUE(AlterQuotas(quotas, request, Now())->batches.empty());
}

}  // namespace

}  // namespace conclave::controller
