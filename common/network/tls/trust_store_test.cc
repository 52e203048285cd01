#include "common/network/tls/trust_store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/network/tls/testing/status_matchers.h"
#include "common/network/tls/testing/test_certificates.h"
#include "common/network/tls/tls_material.h"

namespace conclave {
namespace {

TEST(TrustStoreTest, ChecksTheAuthorityAndThePurpose) {
  const TestCertificates test;
  const auto broker = test.Broker("b")->material();
  const auto user = test.User("ada")->material();
  const TrustStore trust(broker->authorities);
  EXPECT_EQ(trust.Verify(broker->chain, TrustStore::Purpose::kServer).value(),
            broker->chain[0].not_after());
  EXPECT_TRUE(trust.Verify(user->chain, TrustStore::Purpose::kClient).ok());
  EXPECT_THAT(trust.Verify(user->chain, TrustStore::Purpose::kServer).status(),
              FailsWith("purpose"));
  EXPECT_THAT(TrustStore().Verify(user->chain, TrustStore::Purpose::kClient).status(),
              FailsWith("issuer"));
}

}  // namespace

}  // namespace conclave
