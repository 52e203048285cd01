#include "tools/cluster/free_port.h"

#include <gtest/gtest.h>

#include <string>

#include "common/network/sockets/listening_sockets.h"
#include "common/testing/loopback_host.h"

namespace conclave::tools {
namespace {

TEST(PortChooserTest, ChoosesEachPortOnce) {
  const std::string host = NewLoopbackHost();
  const auto free = PortChooser(host, {}).Choose(7601);
  ASSERT_TRUE(free.ok()) << free.status();
  PortChooser ports(host, {});
  EXPECT_EQ(ports.Choose(*free).value(), *free);
  EXPECT_NE(ports.Choose(*free).value(), *free);
}

TEST(PortChooserTest, AvoidsPortsThatAreReservedOrInUse) {
  const std::string host = NewLoopbackHost();
  const auto free = PortChooser(host, {}).Choose(7601);
  ASSERT_TRUE(free.ok()) << free.status();
  EXPECT_NE(PortChooser(host, {*free}).Choose(*free).value(), *free);
  const auto listening = Listen({host, *free});
  ASSERT_TRUE(listening.ok()) << listening.status();
  EXPECT_NE(PortChooser(host, {}).Choose(*free).value(), *free);
}

}  // namespace
}  // namespace conclave::tools
