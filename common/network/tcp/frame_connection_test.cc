#include "common/network/tcp/frame_connection.h"

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <list>
#include <memory>
#include <string>
#include <utility>

#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/executor/thread_executor.h"
#include "common/network/tcp/frame_server.h"
#include "common/network/tls/testing/test_certificates.h"
#include "common/network/tls/testing/tls_test_client.h"

namespace conclave {
namespace {

// Sends every frame back. It answers "login" with the proof of the client.
class LoginHandler : public StreamHandler {
 public:
  explicit LoginHandler(std::unique_ptr<ServerStream> stream) : stream_(std::move(stream)) {
    stream_->Start(this);
  }
  void OnMessage(Buffer frame) override {
    if (frame.ToString() != "login") return stream_->Send(frame);
    stream_->MarkLoggedIn();
    const PeerProof proof = stream_->proof();
    stream_->Send(Buffer(proof.certificate    ? proof.certificate->common_name
                         : proof.is_encrypted ? "tls"
                                              : "raw"));
  }
  void OnClosed(absl::Status) override { stream_.reset(); }

 private:
  std::unique_ptr<ServerStream> stream_;
};

class FrameTlsTest : public testing::Test {
 protected:
  ~FrameTlsTest() override { executor_.Stop(); }

  uint16_t Serve(bool accepts_plain_text) {
    const auto accept = [this](size_t, std::unique_ptr<ServerStream> stream) {
      handlers_.emplace_back(std::move(stream));
    };
    return server_
        .Listen({"127.0.0.1", 0}, accept,
                {.tls = test_.Broker("b"), .accepts_plain_text = accepts_plain_text})
        ->port;
  }
  static std::string Framed(const std::string& text) {
    const uint32_t length = htonl(static_cast<uint32_t>(text.size()));
    return std::string(reinterpret_cast<const char*>(&length), 4) + text;
  }
  // Returns the three letters of the answer; empty if the server closes the connection.
  static std::string LogIn(uint16_t port, const TlsFiles* files) {
    TlsTestClient client(port, files);
    client.Send(Framed("login"));
    return client.Receive(7).erase(0, 4);
  }

  const TestCertificates test_;
  SystemClock clock_;
  ThreadExecutor executor_{clock_, {.takes_lent_threads = true}};
  FrameServer server_{
      {16 << 20, 64 << 20,
       [](uint32_t, std::string_view) { return MakeError(v1::INVALID_REQUEST, "large"); }},
      {&executor_}};
  std::list<LoginHandler> handlers_;
};

TEST_F(FrameTlsTest, ServesBothProtocolsOnOnePort) {
  const uint16_t port = Serve(true);
  EXPECT_EQ(LogIn(port, nullptr), "raw");
  EXPECT_EQ(LogIn(port, test_.Anonymous().get()), "tls");
  EXPECT_EQ(LogIn(port, test_.User("ada").get()), "ada");
}

TEST_F(FrameTlsTest, RefusesPlainTextForeignCertificatesAndLargeFramesOfStrangers) {
  const uint16_t port = Serve(false);
  EXPECT_EQ(LogIn(port, nullptr), "");
  const TestCertificates other;
  TlsPaths foreign = other.User("eve")->paths();
  foreign.ca_file = test_.Path("ca/ca.crt");
  EXPECT_EQ(LogIn(port, TlsFiles::Load(foreign)->get()), "");
  TlsTestClient client(port, test_.Anonymous().get());
  const std::string largest = Framed(std::string(64 << 10, 'x'));
  client.Send(largest);
  EXPECT_TRUE(client.Receive(largest.size()) == largest);
  client.Send(Framed(std::string((64 << 10) + 1, 'x')));
  EXPECT_EQ(client.Receive(1), "");
}

TEST_F(FrameTlsTest, CarriesFramesOfAllSizesRightBehindTheLogin) {
  TlsTestClient client(Serve(false), test_.Anonymous().get());
  std::string frames;
  for (const size_t size : {100'000, 0, 1, 16'380, 16'384, 16'385, 12 << 20, 5}) {
    std::string text(size, 0);
    for (size_t i = 0; i < size; ++i) text[i] = static_cast<char>(i % 251);
    frames += Framed(text);
  }
  client.Send(Framed("login") + frames);
  EXPECT_EQ(client.Receive(7), Framed("tls"));
  EXPECT_TRUE(client.Receive(frames.size()) == frames);
}

}  // namespace

}  // namespace conclave
