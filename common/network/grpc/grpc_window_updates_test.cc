#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <semaphore>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/buffer/buffer.h"
#include "common/base/clock/system_clock.h"
#include "common/base/executor/thread_executor.h"
#include "common/base/process/file_descriptor.h"
#include "common/network/grpc/grpc_transport.h"
#include "common/network/sockets/listening_sockets.h"

namespace conclave {
namespace {

constexpr const char* kMethod = "/conclave.v1.ProduceService/ProduceStream";

// The test fails if an event does not arrive within this time.
constexpr std::chrono::seconds kAtMost(20);

// Counts the frames of one type that a server sends (RFC 9113, section 4.1), and adds up by how
// much they enlarge the window of the connection.
class FrameCounter {
 public:
  void Read(std::string_view bytes) {
    rest_.append(bytes);
    while (rest_.size() >= kHeaderBytes) {
      const auto byte = [this](size_t at) { return static_cast<unsigned char>(rest_[at]); };
      const size_t length = (size_t{byte(0)} << 16) + (size_t{byte(1)} << 8) + byte(2);
      if (rest_.size() < kHeaderBytes + length) return;
      if (byte(3) == kWindowUpdate) {
        ++window_updates_;
        if (Number(5) == 0) connection_window_ += Number(kHeaderBytes);
      }
      rest_.erase(0, kHeaderBytes + length);
    }
  }
  int window_updates() const { return window_updates_; }
  // The window that the server has announced so far, if none of it had been used.
  int64_t connection_window() const { return connection_window_; }

 private:
  uint32_t Number(size_t at) const {
    uint32_t number = 0;
    for (size_t i = 0; i < 4; ++i) number = number << 8 | static_cast<unsigned char>(rest_[at + i]);
    return number;
  }

  static constexpr size_t kHeaderBytes = 9;
  static constexpr unsigned char kWindowUpdate = 8;

  std::string rest_;
  std::atomic<int> window_updates_ = 0;
  std::atomic<int64_t> connection_window_ = 65'535;
};

// Forwards bytes between one client and its server until one of them closes the connection.
class Relay {
 public:
  explicit Relay(int server_port) {
    auto listening = Listen(Endpoint{"127.0.0.1", 0});
    EXPECT_TRUE(listening.ok()) << listening.status();
    endpoint_ = "127.0.0.1:" + std::to_string(listening->port);
    thread_ = std::thread([this, server_port, listening = *std::move(listening)] {
      fd_set waiting;
      FD_ZERO(&waiting);
      FD_SET(listening.sockets[0].get(), &waiting);
      timeval at_most{kAtMost.count(), 0};
      const int ready =
          select(listening.sockets[0].get() + 1, &waiting, nullptr, nullptr, &at_most);
      EXPECT_EQ(ready, 1) << "nobody connects";
      if (ready != 1) return;
      const FileDescriptor client(accept(listening.sockets[0].get(), nullptr, nullptr));
      const FileDescriptor server(socket(AF_INET, SOCK_STREAM, 0));
      sockaddr_in address{};
      address.sin_family = AF_INET;
      address.sin_port = htons(static_cast<uint16_t>(server_port));
      address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
      EXPECT_EQ(connect(server.get(), reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
      std::thread back([&] {
        Copy(server.get(), client.get(),
             [this](std::string_view bytes) { from_server_.Read(bytes); });
      });
      Copy(client.get(), server.get(),
           [this](std::string_view bytes) { from_client_ += static_cast<int64_t>(bytes.size()); });
      back.join();
    });
  }
  ~Relay() { thread_.join(); }

  const std::string& endpoint() const { return endpoint_; }
  int window_updates_of_server() const { return from_server_.window_updates(); }
  // How many more bytes the client may send. Everything that it has sent counts, including headers.
  int64_t window_of_server() const { return from_server_.connection_window() - from_client_; }

 private:
  template <class Reader>
  static void Copy(int from, int to, const Reader& read) {
    std::vector<char> buffer(64 << 10);
    for (;;) {
      const ssize_t got = recv(from, buffer.data(), buffer.size(), 0);
      if (got <= 0) break;
      const std::string_view bytes(buffer.data(), static_cast<size_t>(got));
      read(bytes);
      for (size_t sent = 0; sent < bytes.size();) {
        const ssize_t written = send(to, bytes.data() + sent, bytes.size() - sent, MSG_NOSIGNAL);
        if (written <= 0) break;
        sent += static_cast<size_t>(written);
      }
    }
    shutdown(to, SHUT_RDWR);
    shutdown(from, SHUT_RDWR);
  }

  FrameCounter from_server_;
  std::atomic<int64_t> from_client_ = 0;
  std::string endpoint_;
  std::thread thread_;
};

// Counts the messages that arrive and does not answer.
class Listener : public StreamHandler {
 public:
  void Take(std::unique_ptr<ServerStream> stream) {
    stream_ = std::move(stream);
    stream_->Start(this);
  }
  void OnMessage(Buffer message) override {
    last_size = message.size();
    came.release();
  }
  void OnClosed(absl::Status) override { stream_.reset(); }

  std::atomic<size_t> last_size = 0;
  std::counting_semaphore<> came{0};

 private:
  std::unique_ptr<ServerStream> stream_;
};

class Silent : public StreamHandler {
 public:
  void OnMessage(Buffer) override {}
  void OnClosed(absl::Status) override {}
};

// Each message arrives at a reader that is waiting for it. In this case, gRPC itself would send a
// window update for each message.
TEST(GrpcWindowUpdatesTest, SmallMessagesAreNotAnsweredOneByOneAndLargeOnesPass) {
  const SystemClock clock;
  ThreadExecutor executor(clock, {.name = "client"});
  ThreadExecutor server_executor(clock, {.name = "server"});
  Listener listener;
  {
    GrpcTransport transport;
    std::vector<ServerMethod> methods;
    methods.push_back({kMethod, &server_executor, [&](std::unique_ptr<ServerStream> stream) {
                         listener.Take(std::move(stream));
                       }});
    const auto server = transport.Listen("127.0.0.1:0", std::move(methods));
    ASSERT_TRUE(server.ok()) << server.status();
    const std::string endpoint = (*server)->endpoint();
    Relay relay(std::stoi(endpoint.substr(endpoint.rfind(':') + 1)));
    Silent handler;
    GrpcTransport client;
    auto stream = client.OpenStream(relay.endpoint(), kMethod, {}, executor, &handler);

    const auto arrives = [&](size_t bytes) {
      stream->Send(Buffer(Slice::FromString(std::string(bytes, 'x'))));
      return listener.came.try_acquire_for(kAtMost) && listener.last_size == bytes;
    };
    int small = 0;
    while (small < 1000 && arrives(100)) ++small;
    EXPECT_EQ(small, 1000);
    // Without the change there would be two frames for each message. With it there are two for each
    // 8 KiB, and a few that go with gRPC's pings.
    EXPECT_LT(relay.window_updates_of_server(), 200);

    // On connections with a long round-trip time, the window limits the throughput: one window for
    // each round trip.
    const auto give_up = std::chrono::steady_clock::now() + kAtMost;
    while (relay.window_of_server() < (3 << 20) && std::chrono::steady_clock::now() < give_up &&
           arrives(100)) {
    }
    EXPECT_GE(relay.window_of_server(), 3 << 20);

    EXPECT_TRUE(arrives(size_t{3} << 20));
    std::binary_semaphore gone{0};
    executor.Post([&] {
      stream.reset();
      gone.release();
    });
    gone.acquire();
  }
  executor.Stop();
  server_executor.Stop();
}

}  // namespace
}  // namespace conclave
