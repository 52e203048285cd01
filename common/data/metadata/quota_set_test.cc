#include "common/data/metadata/quota_set.h"

#include <gtest/gtest.h>

#include <vector>

namespace conclave {
namespace {

TEST(QuotaSetTest, TheMostSpecificQuotaApplies) {
  // From the weakest to the strongest, as in Kafka.
  const std::vector<QuotaSet::Key> keys = {
      {std::nullopt, ""}, {std::nullopt, "c"}, {"", std::nullopt}, {"", ""},
      {"", "c"},          {"u", std::nullopt}, {"u", ""},          {"u", "c"}};
  QuotaSet quotas;
  int64_t rate = 0;
  for (const auto& [user, client] : keys) {
    v1::Quota quota;
    if (user) quota.mutable_entity()->set_user(*user);
    if (client) quota.mutable_entity()->set_client_id(*client);
    quota.set_produce_bytes_per_second(++rate);
    quotas.Put(quota);
    const auto limit = quotas.Find("u", "c", v1::QUOTA_KIND_PRODUCE);
    EXPECT_EQ(limit->per_second, rate);
    EXPECT_EQ(limit->shared_by.first.value_or("all"), user ? "u" : "all");
    EXPECT_EQ(limit->shared_by.second.value_or("all"), client ? "c" : "all");
    EXPECT_FALSE(quotas.Find("u", "c", v1::QUOTA_KIND_FETCH));
  }
  for (v1::Quota quota : quotas.ToList()) {
    quota.set_produce_bytes_per_second(0);
    quotas.Put(quota);
  }
  EXPECT_EQ(quotas.size(), 0u);
}

TEST(QuotaSetTest, AnAddressLimitsOnlyConnections) {
  v1::Quota quota;
  quota.set_connections_per_second(5);
  quota.mutable_entity()->set_ip("");
  QuotaSet quotas;
  quotas.Put(quota);
  quota.mutable_entity()->set_ip("10.0.0.7");
  quota.set_connections_per_second(9);
  EXPECT_TRUE(CheckQuota(quota).ok());
  quotas.Put(quota);
  EXPECT_EQ(quotas.FindForConnections("10.0.0.7"), 9);
  EXPECT_EQ(quotas.FindForConnections("10.0.0.8"), 5);
  EXPECT_EQ(quotas.ToList().size(), 2u);

  v1::Quota wrong = quota;
  wrong.set_requests_per_second(1);
  EXPECT_FALSE(CheckQuota(wrong).ok());
  wrong = quota;
  wrong.mutable_entity()->set_ip("host");
  EXPECT_FALSE(CheckQuota(wrong).ok());
  wrong.mutable_entity()->clear_ip();
  wrong.mutable_entity()->set_user("u");
  EXPECT_FALSE(CheckQuota(wrong).ok());
}

}  // namespace

}  // namespace conclave
