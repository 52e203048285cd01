#include "common/network/grpc/grpc_input_limits.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave {
namespace {

// tests/integration/strangers_test.py attacks real servers.
TEST(GrpcInputLimitsTest, WorkWithTheLoadedLibrary) {
  EXPECT_EQ(CheckGrpcInputLimits(), absl::OkStatus());
}

}  // namespace

}  // namespace conclave
