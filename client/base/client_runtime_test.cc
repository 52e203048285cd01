#include "client/base/client_runtime.h"

#include <gtest/gtest.h>

#include <memory>

#include "common/base/types/time.h"

namespace conclave::client {
namespace {

TEST(ClientRuntimeTest, AwaitReturnsTheResultOfALaterTask) {
  ClientRuntime runtime;
  const auto result = runtime.Await<std::unique_ptr<int>>([&](auto done) {
    EXPECT_TRUE(runtime.executor().IsCurrent());
    runtime.executor().PostAfter(Duration::Milliseconds(1), [done = std::move(done)]() mutable {
      done(std::make_unique<int>(7));
    });
  });
  EXPECT_EQ(*result, 7);
}

TEST(ClientRuntimeTest, RunReturnsAfterTheTask) {
  ClientRuntime runtime;
  bool on_executor = false;
  runtime.Run([&] { on_executor = runtime.executor().IsCurrent(); });
  EXPECT_TRUE(on_executor);
}

TEST(ClientRuntimeTest, ACallbackMustNotWait) {
  ClientRuntime runtime;
  EXPECT_TRUE(runtime.CheckCanWait().ok());
  runtime.Run([&] { EXPECT_FALSE(runtime.CheckCanWait().ok()); });
}

}  // namespace
}  // namespace conclave::client
