#include "common/data/metadata/certificate_subject.h"

#include <gtest/gtest.h>

namespace conclave {
namespace {

TEST(CertificateSubjectTest, ASubjectHasACommonName) {
  EXPECT_EQ(CommonNameIn(R"(O=x\,CN\=no,CN=Lee\, Ada)"), "Lee, Ada");
  for (const char* user : {"app", "CN", "YWJj==", "uid=ada,dc=shop", "xCN=app", "=\\"})
    EXPECT_FALSE(IsSubject(user)) << user;
}

TEST(CertificateSubjectTest, RefusesFormsThatCannotMatch) {
  for (const char* name : {"a, b", "CN=my app,O=shop", "1.2.840.113549.1.9.1=#160161,CN=app"})
    EXPECT_TRUE(CheckSubject(name).ok()) << name;
  for (const char* name : {"CN=app, O=shop", "CN = app", "emailAddress=a,CN=app", "CN=app,",
                           "CN= app", "CN=app;O=shop", "CN=a=b"})
    EXPECT_FALSE(CheckSubject(name).ok()) << name;
}

}  // namespace
}  // namespace conclave
