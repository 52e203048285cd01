#include "broker/server/group/client_names.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

TEST(ClientNames, TheHostHasNoSchemeAndNoPort) {
  EXPECT_EQ(ClientHostOf({.peer = "ipv4:10.0.0.7:5000"}), "10.0.0.7");
  EXPECT_EQ(ClientHostOf({.peer = "ipv6:%5B::1%5D:5000"}), "::1");
  EXPECT_EQ(ClientHostOf({.peer = "[::1]:5000"}), "::1");
  EXPECT_EQ(ClientHostOf({}), "");
}

TEST(ClientNames, TheIdIsCutBetweenCharacters) {
  EXPECT_EQ(ClientIdOf({.client_id = std::string(254, 'a') + "\u00e4"}), std::string(254, 'a'));
  EXPECT_EQ(ClientIdOf({.client_id = "a\xff"}), "a\ufffd");
}

}  // namespace

}  // namespace conclave::broker
