#include "tools/cli/bundle/node_caller.h"

#include <gtest/gtest.h>

#include "common/network/rpc/admin_methods.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::tools {
namespace {

TEST(NodeCallerTest, ReturnsTheErrorOfAnAddressWithoutANode) {
  NodeCaller caller({}, Duration::Seconds(5));
  // No server can listen on port 0.
  EXPECT_FALSE(caller.Start("127.0.0.1:0", admin_methods::kDescribeQuorum, {}).get().ok());
}

}  // namespace
}  // namespace conclave::tools
