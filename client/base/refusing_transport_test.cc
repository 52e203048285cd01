#include "client/base/refusing_transport.h"

#include <gtest/gtest.h>

#include <future>

#include "client/base/client_runtime.h"
#include "common/base/error/error.h"

namespace conclave::client {
namespace {

TEST(RefusingTransportTest, ARuntimeWithBadCredentialsRefusesCallsAndStreams) {
  ClientRuntime runtime(ClientConfig{.user = "alice"});
  EXPECT_EQ(ErrorCodeOf(runtime.status()), v1::INVALID_CONFIG);
  const auto answer = runtime.Await<absl::StatusOr<Buffer>>([&](auto done) {
    runtime.transport().Call("host:1", "/m", Buffer(), {}, runtime.executor(), std::move(done));
  });
  EXPECT_EQ(ErrorCodeOf(answer.status()), v1::AUTHENTICATION_FAILED);
  EXPECT_NE(answer.status().message().find("password.file"), std::string::npos);

  struct Handler : StreamHandler {
    void OnMessage(Buffer) override {}
    void OnClosed(absl::Status status) override { closed.set_value(std::move(status)); }
    std::promise<absl::Status> closed;
  } handler;
  std::unique_ptr<ClientStream> stream;
  runtime.Run([&] {
    stream = runtime.transport().OpenStream("host:1", "/m", {}, runtime.executor(), &handler);
  });
  EXPECT_EQ(handler.closed.get_future().get(), answer.status());
  runtime.Run([&] { stream.reset(); });
}

}  // namespace

}  // namespace conclave::client
