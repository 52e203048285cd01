#include "broker/server/listeners/kafka_listener_pool.h"

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <future>
#include <optional>

#include "common/base/clock/system_clock.h"
#include "common/base/executor/thread_executor.h"
#include "common/base/process/file_descriptor.h"
#include "common/testing/allow_all_gate.h"

namespace conclave::broker {
namespace {

using testing::HasSubstr;

class KafkaListenerPoolTest : public testing::Test {
 protected:
  static constexpr size_t kThreads = 4;

  KafkaListenerPoolTest() {
    std::vector<kafka::Environment> environments;
    for (size_t i = 0; i < kThreads; ++i) {
      executors_.emplace_back(clock_, ThreadExecutor::Options{.takes_lent_threads = true});
      environments.push_back({methods_, addresses_, executors_.back(), BrokerId(1)});
    }
    network_.emplace(
        environments,
        // One address gets ten of these connections.
        KafkaLimits{.max_connections = 11, .max_request_bytes = 4 << 20, .buffer_bytes = 4 << 20});
    port_ = network_->Listen("kafka", {"127.0.0.1", 0}, {})->port;
  }
  ~KafkaListenerPoolTest() override {
    for (ThreadExecutor& executor : executors_) executor.Stop();
  }

  FileDescriptor Connect() const {
    FileDescriptor client(socket(AF_INET, SOCK_STREAM, 0));
    const sockaddr_in address = {AF_INET, htons(port_), {htonl(INADDR_LOOPBACK)}, {}};
    EXPECT_EQ(connect(client.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address),
              0);
    return client;
  }
  // Returns a frame with version 0 of ApiVersions, followed by `padding` bytes.
  static std::string Request(size_t padding = 0) {
    const std::string body = std::string("\0\x12\0\0\0\0\0\1\0\0", 10) + std::string(padding, 0);
    const uint32_t length = htonl(static_cast<uint32_t>(body.size()));
    return std::string(reinterpret_cast<const char*>(&length), 4) + body;
  }
  static bool Write(const FileDescriptor& client, const std::string& bytes) {
    return send(client.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL) == std::ssize(bytes);
  }
  // Returns false if the broker closes the connection instead of answering.
  static bool Ask(const FileDescriptor& client, const std::string& bytes = Request()) {
    uint32_t length = 0;
    if (!Write(client, bytes) || recv(client.get(), &length, 4, MSG_WAITALL) != 4) return false;
    std::string body(ntohl(length), 0);
    return recv(client.get(), body.data(), body.size(), MSG_WAITALL) == std::ssize(body);
  }
  // Returns the sums of the threads from `first` to before `end`.
  std::string Metrics(size_t first = 0, size_t end = kThreads) {
    MetricSamples samples;
    for (size_t thread = first; thread < end; ++thread) {
      std::promise<void> promise;
      std::future<void> added = promise.get_future();
      executors_[thread].Post([&, promise = std::move(promise)]() mutable {
        network_->AddMetrics(thread, samples);
        promise.set_value();
      });
      added.wait();
    }
    return samples.ToText();
  }
  // Waits until the metrics of those threads match.
  bool Shows(const testing::Matcher<std::string>& matcher, size_t first = 0,
             size_t end = kThreads) {
    const MonotonicTime deadline = clock_.Now() + Duration::Seconds(30);
    while (clock_.Now() < deadline) {
      if (matcher.Matches(Metrics(first, end))) return true;
    }
    return false;
  }

  SystemClock clock_;
  MethodTable methods_{std::make_shared<AllowAllGate>()};
  AdvertisedAddresses addresses_;
  std::deque<ThreadExecutor> executors_;
  std::optional<KafkaListenerPool> network_;
  uint16_t port_ = 0;
};

TEST_F(KafkaListenerPoolTest, SpreadsConnectionsEvenlyAndSumsTheMetrics) {
  std::vector<FileDescriptor> clients;
  for (size_t i = 0; i < 2 * kThreads; ++i) ASSERT_TRUE(Ask(clients.emplace_back(Connect())));
  for (size_t i = 0; i < kThreads; ++i)
    EXPECT_THAT(Metrics(i, i + 1), HasSubstr("connections{listener=\"kafka\"} 2\n"));
  EXPECT_THAT(Metrics(), HasSubstr("connections{listener=\"kafka\"} 8\n"));
  EXPECT_THAT(Metrics(), HasSubstr("seconds_count{api=\"ApiVersions\"} 8\n"));
}

TEST_F(KafkaListenerPoolTest, AllThreadsTogetherKeepTheLimitOfConnections) {
  std::vector<FileDescriptor> clients;
  for (int i = 0; i < 30; ++i) clients.push_back(Connect());
  std::erase_if(clients, [](const FileDescriptor& client) { return !Ask(client); });
  ASSERT_EQ(clients.size(), 10u);
  EXPECT_THAT(Metrics(), HasSubstr("{reason=\"limit\"} 20\n"));
  clients.pop_back();
  ASSERT_TRUE(Shows(HasSubstr("connections{listener=\"kafka\"} 9\n")));
  EXPECT_TRUE(Ask(clients.emplace_back(Connect())));
  EXPECT_FALSE(Ask(Connect()));
}

TEST_F(KafkaListenerPoolTest, ARequestLargerThanThePartOfItsThreadPassesBesideOthers) {
  const std::string other = Request(100'000);
  std::vector<FileDescriptor> clients;
  for (size_t i = 0; i < kThreads; ++i)
    ASSERT_TRUE(Write(clients.emplace_back(Connect()), other.substr(0, 50'000)));
  for (size_t i = 0; i < kThreads; ++i)
    ASSERT_TRUE(Shows(testing::Not(HasSubstr("{use=\"receiving\"} 0\n")), i, i + 1));
  EXPECT_TRUE(Ask(Connect(), Request(3 << 20)));
  for (const FileDescriptor& client : clients) EXPECT_TRUE(Ask(client, other.substr(50'000)));
}

}  // namespace

}  // namespace conclave::broker
