#include "common/network/tcp/frame_server.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <future>
#include <list>
#include <optional>
#include <string>

#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/executor/thread_executor.h"

namespace conclave {
namespace {

// A copy of a status for another thread. The thread sanitizer cannot see the reference count of a
// shared status, because the library is not instrumented.
struct CloseCause {
  bool is_cancelled = false;
  v1::ErrorCode code = v1::NONE;
  std::string message;
};

// Sends every frame back. It sends the frame "large" back as 8 MiB, and stops reading after "stop".
class EchoHandler : public StreamHandler {
 public:
  explicit EchoHandler(std::unique_ptr<ServerStream> stream) : stream_(std::move(stream)) {
    stream_->Start(this);
  }
  void OnMessage(Buffer frame) override {
    const std::string text = frame.ToString();
    if (text == "stop") stream_->SetReading(false);
    stream_->Send(text == "large" ? Buffer(std::string(8 << 20, 'x')) : frame);
  }
  void OnHalfClose() override { stream_->SetReading(true); }
  void OnClosed(absl::Status status) override {
    stream_.reset();
    closed.set_value(
        {absl::IsCancelled(status), ErrorCodeOf(status), std::string(status.message())});
  }

  std::promise<CloseCause> closed;

 private:
  std::unique_ptr<ServerStream> stream_;
};

class FrameServerTest : public testing::Test {
 protected:
  struct Client {
    FileDescriptor socket;
    std::future<CloseCause> closed;
  };

  ~FrameServerTest() override { executor_.Stop(); }

  Client Connect() {
    accepted_ = {};
    auto accepted = accepted_.get_future();
    FileDescriptor client(socket(AF_INET, SOCK_STREAM, 0));
    const int small = 64 << 10;
    setsockopt(client.get(), SOL_SOCKET, SO_RCVBUF, &small, sizeof small);
    const sockaddr_in address = {AF_INET, htons(address_.port), {htonl(INADDR_LOOPBACK)}, {}};
    EXPECT_EQ(connect(client.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address),
              0);
    return {std::move(client), accepted.get()};
  }
  static std::string Framed(const std::string& text) {
    const uint32_t length = htonl(static_cast<uint32_t>(text.size()));
    return std::string(reinterpret_cast<const char*>(&length), 4) + text;
  }
  static void Write(const Client& client, const std::string& bytes) {
    ASSERT_EQ(send(client.socket.get(), bytes.data(), bytes.size(), 0), std::ssize(bytes));
  }
  static std::string Read(const Client& client, size_t size) {
    std::string bytes(size, 0);
    const ssize_t received = recv(client.socket.get(), bytes.data(), size, MSG_WAITALL);
    return bytes.substr(0, static_cast<size_t>(std::max<ssize_t>(received, 0)));
  }

  SystemClock clock_;
  ThreadExecutor executor_{clock_, {.takes_lent_threads = true}};
  FrameServer server_{{4 << 20, 10 << 20,
                       [](uint32_t, std::string_view bytes) {
                         return MakeError(v1::INVALID_REQUEST, std::string(bytes));
                       }},
                      {&executor_}};
  std::list<EchoHandler> handlers_;
  std::promise<std::future<CloseCause>> accepted_;
  const Endpoint address_ = *server_.Listen({"127.0.0.1", 0}, [this](size_t, auto stream) {
    std::exchange(accepted_, {})
        .set_value(handlers_.emplace_back(std::move(stream)).closed.get_future());
  });
};

TEST_F(FrameServerTest, DeliversSmallAndLargeFramesInOrder) {
  const Client client = Connect();
  std::string bytes = Framed("") + Framed(std::string(3 << 20, 'a'));
  for (int i = 0; i < 1000; ++i) bytes += Framed(std::to_string(i));
  Write(client, bytes);
  EXPECT_TRUE(Read(client, bytes.size()) == bytes);
}

TEST_F(FrameServerTest, ReportsAClosedClientWhileReadingIsStoppedAndDeliversItsLastFrames) {
  Client client = Connect();
  Write(client, Framed("stop") + Framed("last"));
  EXPECT_EQ(Read(client, 8), Framed("stop"));
  shutdown(client.socket.get(), SHUT_WR);
  EXPECT_EQ(Read(client, 100), Framed("last"));
  EXPECT_TRUE(client.closed.get().is_cancelled);
}

TEST_F(FrameServerTest, ClosesAConnectionWhoseFrameIsTooLarge) {
  Client client = Connect();
  Write(client, "GET /");
  EXPECT_EQ(client.closed.get().message, "GET /");
  EXPECT_EQ(Read(client, 1), "");
}

TEST_F(FrameServerTest, GivesUpAClientThatDoesNotReadAndServesTheOthers) {
  Client stalled = Connect();
  Write(stalled, Framed("large") + Framed("large") + Framed("large"));
  EXPECT_EQ(Read(stalled, 1).size(), 1u);
  const Client reading = Connect();
  Write(reading, Framed("large"));
  // The second client reads only afterwards. Otherwise its response might need no memory at all.
  EXPECT_EQ(stalled.closed.get().code, v1::OVERLOADED);
  EXPECT_EQ(Read(reading, (8 << 20) + 4).size(), size_t{(8 << 20) + 4});
}

}  // namespace

}  // namespace conclave
