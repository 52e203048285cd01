#include "broker/link/tcp/tcp_source_network.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <list>

#include "broker/link/tcp/source_stream.h"
#include "common/network/tcp/frame_server.h"
#include "common/network/tls/testing/test_certificates.h"

namespace conclave::link {
namespace {

using testing::HasSubstr;

// Answers "who" with the kind of the client, and sends other frames back.
class EchoingSource : public StreamHandler {
 public:
  explicit EchoingSource(std::unique_ptr<ServerStream> stream) : stream_(std::move(stream)) {
    stream_->Start(this);
  }
  void OnMessage(Buffer frame) override {
    stream_->MarkLoggedIn();
    if (frame.ToString() != "who") return stream_->Send(frame);
    stream_->Send(Buffer(std::string(stream_->proof().certificate ? "known" : "anonymous")));
  }
  void OnClosed(absl::Status) override { stream_.reset(); }

 private:
  std::unique_ptr<ServerStream> stream_;
};

class TcpSourceNetworkTest : public testing::Test, StreamHandler {
 protected:
  ~TcpSourceNetworkTest() override { executor_.Stop(); }

  void Listen(bool uses_tls) {
    address_ = *server_.Listen(
        {"127.0.0.1", 0}, [this](size_t, auto stream) { sources_.emplace_back(std::move(stream)); },
        {.tls = uses_tls ? certificates_.Broker("broker") : nullptr});
    login_.set_uses_tls(uses_tls);
    if (uses_tls) login_.set_authorities(ReadTestFile(certificates_.Path("broker/ca.crt")));
  }
  // Returns the answer, or the reason for which the stream was closed.
  std::string Ask(const std::string& text) {
    std::promise<std::string> promise;
    auto answer = promise.get_future();
    executor_.Post([this, text, promise = std::move(promise)]() mutable {
      answer_ = std::move(promise);
      if (!stream_) stream_ = network_.Connect(ToString(address_), login_, executor_, this);
      stream_->Send(Buffer(text));
    });
    return answer.get();
  }
  void OnMessage(Buffer frame) override { answer_.set_value(frame.ToString()); }
  void OnClosed(absl::Status status) override {
    stream_.reset();
    answer_.set_value(std::string(status.message()));
  }

  TestCertificates certificates_;
  SystemClock clock_;
  ThreadExecutor executor_{clock_, {.takes_lent_threads = true}};
  FrameServer server_{
      {80 << 20, 200 << 20, [](uint32_t, std::string_view) { return absl::UnknownError(""); }},
      {&executor_}};
  std::list<EchoingSource> sources_;
  TcpSourceNetwork network_;
  Endpoint address_;
  v1::LinkLogin login_;
  std::unique_ptr<Stream> stream_;
  std::promise<std::string> answer_;
};

TEST_F(TcpSourceNetworkTest, ResolvesAHostAndCarriesFramesUpToTheLimit) {
  Listen(false);
  address_.host = "localhost";
  EXPECT_EQ(Ask(""), "");
  const std::string large(9 << 20, 'x');
  EXPECT_TRUE(Ask(large) == large);
  EXPECT_THAT(Ask(std::string(SourceStream::kMaxFrameBytes + 1, 'x')), HasSubstr("64 MiB"));
}

TEST_F(TcpSourceNetworkTest, ShowsItsCertificateAndCarriesLargeFramesWithTls) {
  Listen(true);
  certificates_.User("alice");
  login_.set_certificate(ReadTestFile(certificates_.Path("alice/tls.crt")));
  login_.set_private_key(ReadTestFile(certificates_.Path("alice/tls.key")));
  EXPECT_EQ(Ask("who"), "known");
  const std::string large(9 << 20, 'x');
  EXPECT_TRUE(Ask(large) == large);
}

TEST_F(TcpSourceNetworkTest, ChecksTheHostUnlessTheLoginSkipsThat) {
  Listen(true);
  address_.host = "localhost";
  EXPECT_THAT(Ask("who"), HasSubstr("mismatch"));
  login_.set_skips_host_check(true);
  EXPECT_EQ(Ask("who"), "anonymous");
}

TEST_F(TcpSourceNetworkTest, RefusesAnUnknownAuthority) {
  Listen(true);
  login_.clear_authorities();
  login_.set_skips_host_check(true);
  EXPECT_THAT(Ask("who"), HasSubstr("ssl.truststore.location"));
}

TEST_F(TcpSourceNetworkTest, NamesTheProtocolThatTheListenerNeeds) {
  Listen(true);
  login_.set_uses_tls(false);
  EXPECT_THAT(Ask("who"), HasSubstr("SSL or SASL_SSL"));
  Listen(false);
  login_.set_uses_tls(true);
  EXPECT_THAT(Ask("who"), HasSubstr("PLAINTEXT or SASL_PLAINTEXT"));
}

TEST_F(TcpSourceNetworkTest, ReportsAnAddressWithoutAListener) {
  address_ = {"127.0.0.1", 0};
  EXPECT_THAT(Ask("who"), HasSubstr("check that it runs"));
}

}  // namespace
}  // namespace conclave::link
