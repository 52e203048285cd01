#include "tools/cluster/liveness_probe.h"

#include <gtest/gtest.h>

#include <atomic>

#include "common/network/http/http_server.h"
#include "common/network/sockets/listening_sockets.h"
#include "common/testing/loopback_host.h"

namespace conclave::tools {
namespace {

constexpr Duration kTimeout = Duration::Seconds(60);

TEST(LivenessProbeTest, AcceptsOnlyTheStatus200) {
  std::atomic<int> status = 503;
  auto server = HttpServer::Start({NewLoopbackHost(), 0},
                                  [&](const HttpRequest& request, HttpServer::Respond respond) {
                                    EXPECT_EQ(request.path, "/livez");
                                    respond([&] { return HttpResponse{status, ""}; });
                                  });
  ASSERT_TRUE(server.ok()) << server.status();
  const Endpoint address = ParseEndpoint((*server)->endpoint()).value();
  EXPECT_FALSE(AnswersLivez(address, kTimeout));
  status = 200;
  EXPECT_TRUE(AnswersLivez(address, kTimeout));
  server->reset();
  EXPECT_FALSE(AnswersLivez(address, kTimeout));
}

TEST(LivenessProbeTest, GivesUpOnASilentServer) {
  const auto listening = Listen({"127.0.0.1", 0});
  ASSERT_TRUE(listening.ok()) << listening.status();
  EXPECT_FALSE(AnswersLivez({"127.0.0.1", listening->port}, Duration::Milliseconds(10)));
}

}  // namespace
}  // namespace conclave::tools
