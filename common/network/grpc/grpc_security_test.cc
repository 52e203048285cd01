#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <string>
#include <utility>

#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/executor/thread_executor.h"
#include "common/network/grpc/grpc_transport.h"
#include "common/network/tls/testing/status_matchers.h"
#include "common/network/tls/testing/test_certificates.h"
#include "common/network/transport/not_sent.h"

namespace conclave {
namespace {

constexpr char kWhoAmI[] = "/test.Service/WhoAmI";

// Tests ListenerSecurity, Channels and the explanations of failures together.
class GrpcSecurityTest : public testing::Test {
 protected:
  ~GrpcSecurityTest() override {
    server_.reset();
    executor_.Stop();
  }

  // Starts or restarts a server that answers with the proof of the client.
  void Serve(const ServerOptions& options) {
    server_.reset();
    const auto answer = [](std::unique_ptr<ServerStream> stream) {
      const PeerProof proof = stream->proof();
      stream->MarkLoggedIn();
      stream->Send(Buffer(std::string(proof.is_encrypted ? "tls" : "plain") + "|" +
                          (proof.certificate ? proof.certificate->common_name : "") + "|" +
                          proof.authorization + "|" + proof.client_id));
      stream->Finish(absl::OkStatus());
    };
    server_ = servers_.Listen(endpoint_, {{kWhoAmI, &executor_, answer}}, options).value();
    endpoint_ = server_->endpoint();
  }

  absl::StatusOr<std::string> Ask(Transport& client, const std::string& method = kWhoAmI) {
    std::promise<absl::StatusOr<Buffer>> answer;
    client.Call(endpoint_, method, Buffer(std::string()),
                {.deadline = clock_.Now() + Duration::Seconds(30)}, executor_,
                [&](absl::StatusOr<Buffer> result) { answer.set_value(std::move(result)); });
    const absl::StatusOr<Buffer> result = answer.get_future().get();
    if (!result.ok()) return result.status();
    return result->ToString();
  }
  absl::StatusOr<std::string> AskOnce(ClientSecurity security,
                                      const std::string& method = kWhoAmI) {
    GrpcTransport client(std::move(security));
    return Ask(client, method);
  }
  // The first calls after a restart may still find the old connection.
  std::string AskUntilAnswered(Transport& client) {
    for (const MonotonicTime end = clock_.Now() + Duration::Seconds(30);;) {
      const auto answer = Ask(client);
      if (answer.ok() || !absl::IsUnavailable(answer.status()) || clock_.Now() > end)
        return answer.value_or(answer.status().ToString());
    }
  }

  const TestCertificates test_;
  const std::shared_ptr<TlsFiles> broker_ = test_.Broker("broker");
  const SystemClock clock_{};
  ThreadExecutor executor_{clock_, {}};
  GrpcTransport servers_;
  std::unique_ptr<Server> server_;
  std::string endpoint_ = "127.0.0.1:0";
};

TEST_F(GrpcSecurityTest, PassesOnCertificatesAndHeaders) {
  Serve({.tls = broker_, .accepts_plain_text = true});
  const std::string token = "Bearer " + std::string(16 << 10, 'x');
  const auto authorization = [&] { return token; };
  EXPECT_EQ(AskOnce({.tls = test_.User("ada"), .client_id = "a\npp"}).value(), "tls|ada||a?pp");
  EXPECT_EQ(AskOnce({.tls = test_.Anonymous(), .authorization = authorization}).value(),
            "tls||" + token + "|");
  EXPECT_EQ(AskOnce({.authorization = authorization}).value(), "plain|||");
}

TEST_F(GrpcSecurityTest, ExplainsEveryMismatch) {
  Serve({});
  EXPECT_THAT(AskOnce({.tls = test_.Anonymous()}).status(), FailsWith("does not offer TLS"));
  Serve({.tls = broker_});
  EXPECT_THAT(AskOnce({}).status(), FailsWith("needs TLS"));
  EXPECT_EQ(ErrorCodeOf(AskOnce({}).status()), v1::AUTHENTICATION_FAILED);
  const TestCertificates other;
  EXPECT_THAT(AskOnce({.tls = other.Anonymous()}).status(),
              FailsWith("not signed by an authority in"));
  TlsPaths foreign = other.User("eve")->paths();
  foreign.ca_file = test_.Path("ca/ca.crt");
  EXPECT_THAT(AskOnce({.tls = TlsFiles::Load(foreign).value()}).status(),
              FailsWith("does not trust the authority"));
  ASSERT_TRUE(test_.authority().Renew(test_.Path("broker"), {"elsewhere"}).ok());
  broker_->Reload();
  const absl::Status wrong_host = AskOnce({.tls = test_.Anonymous()}).status();
  EXPECT_THAT(wrong_host, FailsWith("not valid for the host 127.0.0.1"));
  EXPECT_TRUE(WasNotSent(wrong_host));
}

TEST_F(GrpcSecurityTest, AClientUsesItsNewCertificate) {
  Serve({.tls = broker_});
  const auto files = test_.User("ada");
  GrpcTransport client({.tls = files});
  EXPECT_EQ(Ask(client).value(), "tls|ada||");
  const auto next = test_.User("bob");
  WriteTestFile(files->paths().key_file, ReadTestFile(next->paths().key_file));
  WriteTestFile(files->paths().cert_file, ReadTestFile(next->paths().cert_file));
  files->Reload();
  EXPECT_EQ(Ask(client).value(), "tls|bob||");
}

TEST_F(GrpcSecurityTest, ANodeFollowsItsPeerThroughAllModes) {
  GrpcTransport client({.tls = test_.Broker("peer", 2), .allows_plain_text = true});
  Serve({});
  EXPECT_EQ(Ask(client).value(), "plain|||");
  for (const bool accepts_plain_text : {true, false}) {
    Serve({.tls = broker_, .accepts_plain_text = accepts_plain_text});
    EXPECT_EQ(AskUntilAnswered(client), "tls|broker-2||");
    Serve({});
    EXPECT_EQ(AskUntilAnswered(client), "plain|||");
  }
}

TEST_F(GrpcSecurityTest, ReflectionNeedsALoginButHealthDoesNot) {
  Serve({.tls = broker_, .require_login = [](StreamAcceptor, Executor&) -> StreamAcceptor {
           return [](std::unique_ptr<ServerStream> stream) {
             stream->Finish(MakeError(v1::AUTHENTICATION_FAILED, "log in"));
           };
         }});
  EXPECT_THAT(AskOnce({.tls = test_.Anonymous()},
                      "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo")
                  .status(),
              FailsWith("log in"));
  // These bytes mean SERVING.
  EXPECT_EQ(AskOnce({.tls = test_.Anonymous()}, "/grpc.health.v1.Health/Check").value(),
            "\x08\x01");
}

}  // namespace

}  // namespace conclave
