#include "common/network/tls/certificate_names.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace conclave {
namespace {

TEST(CertificateNamesTest, ReadsWhatItWrites) {
  const ClusterId cluster = ClusterId::FromRandom(1, 2);
  for (const CertificateNames& names :
       {CertificateNames{.node = NodeName{cluster, NodeRole::kController, 0}},
        CertificateNames{.node = NodeName{cluster, NodeRole::kBroker, 31}},
        CertificateNames{.admin_of = cluster}, CertificateNames{.authority_of = cluster},
        CertificateNames{.server_of = cluster}}) {
    CertificateNames read;
    read.AddUri(names.Uri());
    EXPECT_EQ(read, names) << names.Uri();
  }
}

TEST(CertificateNamesTest, IgnoresEveryOtherSpelling) {
  const std::string prefix = "conclave://" + ClusterId::FromRandom(1, 2).ToString();
  for (const std::string& uri :
       {prefix, prefix + "/broker", prefix + "/broker/01", prefix + "/broker/-1",
        prefix + "/broker/1/", prefix + "/admin/", prefix + "/admin" + '\0',
        std::string("conclave://x/admin"), std::string("spiffe://a/b")}) {
    CertificateNames names;
    names.AddUri(uri);
    EXPECT_EQ(names, CertificateNames()) << uri;
  }
}

}  // namespace

}  // namespace conclave
