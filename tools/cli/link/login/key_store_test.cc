#include "tools/cli/link/login/key_store.h"

#include <gtest/gtest.h>

#include "common/network/tls/certificate.h"
#include "common/network/tls/testing/test_certificates.h"

namespace conclave::tools {
namespace {

// The stores come from `keytool -genkeypair -keyalg EC -dname CN=test -storepass store-secret`.
// The key in the JKS file has the password "key-secret". legacy.p12 uses RC2, as Java 8 did.
std::string Sample(const std::string& name) {
  return ReadTestFile("tools/cli/link/login/testdata/" + name);
}

TEST(KeyStoreTest, DecodesTheStoresOfKeytool) {
  for (const char* name : {"keys.jks", "keys.p12", "legacy.p12"}) {
    const auto store = DecodeKeyStore(Sample(name), {"store-secret", "key-secret"});
    ASSERT_TRUE(store.ok()) << name << store.status();
    const auto chain = Certificate::ParseAll(store->chain, name).value();
    EXPECT_TRUE(chain.front().BelongsTo(PrivateKey::Parse(store->key, name).value()));
    EXPECT_FALSE(DecodeKeyStore(Sample(name), {"wrong", "key-secret"}).ok()) << name;
  }
}

TEST(KeyStoreTest, ReadsOnlyTheCertificatesOfAJksFileWithoutPasswords) {
  const KeyStore store = DecodeKeyStore(Sample("keys.jks"), {}).value();
  EXPECT_EQ(store.key, "");
  EXPECT_NE(store.certificates, "");
}

TEST(KeyStoreTest, RefusesEachPartOfAJksFile) {
  const std::string bytes = Sample("keys.jks");
  for (size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(DecodeKeyStore(bytes.substr(0, size), {}).ok()) << size;
  }
}

}  // namespace
}  // namespace conclave::tools
