#include "common/data/config/ip_address.h"

#include <gtest/gtest.h>

namespace conclave {
namespace {

TEST(IpAddressTest, EachAddressHasOneForm) {
  EXPECT_EQ(CanonicalIpAddress("0:0:0:0:0:0:0:1"), "::1");
  EXPECT_EQ(CanonicalIpAddress("::FFFF:10.0.0.7"), "10.0.0.7");
  EXPECT_EQ(CanonicalIpAddress("FE80::1%eth0"), "fe80::1");
  for (const char* text : {"", "localhost", "10.0.0", "10.0.0.0/8", "010.0.0.1", "*"})
    EXPECT_EQ(CanonicalIpAddress(text), std::nullopt) << text;
}

TEST(IpAddressTest, AllTransportsGiveTheSameHost) {
  for (const char* peer :
       {"10.0.0.7:5", "ipv4:10.0.0.7:5", "ipv6:%5B::ffff:10.0.0.7%5D:5", "[::ffff:10.0.0.7]:5"}) {
    EXPECT_EQ(HostOfPeer(peer), "10.0.0.7") << peer;
  }
  EXPECT_EQ(HostOfPeer("ipv6:%5Bfe80::1%25eth0%5D:5"), "fe80::1");
}

}  // namespace

}  // namespace conclave
