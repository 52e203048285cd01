#include "broker/link/connection/login_check.h"

#include <gtest/gtest.h>

#include "common/network/tls/private_key.h"
#include "common/network/tls/testing/test_certificates.h"

namespace conclave::link {
namespace {

TEST(LoginCheckTest, NeedsAKnownMechanismWithAUserAndAPassword) {
  v1::LinkLogin login;
  EXPECT_TRUE(CheckLogin(login).ok());
  login.set_user("alice");
  EXPECT_FALSE(CheckLogin(login).ok());
  login.set_sasl_mechanism("PLAIN");
  EXPECT_FALSE(CheckLogin(login).ok());
  login.set_password("secret");
  EXPECT_TRUE(CheckLogin(login).ok());
  login.set_sasl_mechanism("GSSAPI");
  EXPECT_FALSE(CheckLogin(login).ok());
}

TEST(LoginCheckTest, NeedsCertificatesThatFitTheKey) {
  const TestCertificates certificates;
  certificates.User("alice");
  v1::LinkLogin login;
  login.set_uses_tls(true);
  login.set_certificate(ReadTestFile(certificates.Path("alice/tls.crt")));
  EXPECT_FALSE(CheckLogin(login).ok());
  login.set_private_key(PrivateKey::Generate().ToPem());
  EXPECT_FALSE(CheckLogin(login).ok());
  login.set_private_key(ReadTestFile(certificates.Path("alice/tls.key")));
  EXPECT_TRUE(CheckLogin(login).ok());
  login.set_authorities("no PEM");
  EXPECT_FALSE(CheckLogin(login).ok());
}

}  // namespace
}  // namespace conclave::link
