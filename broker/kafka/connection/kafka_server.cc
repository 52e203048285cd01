#include "broker/kafka/connection/kafka_server.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/data/config/ip_address.h"
#include "common/network/sockets/foreign_bytes.h"

namespace conclave::kafka {
namespace {

constexpr Duration kWarningInterval = Duration::Seconds(1);
constexpr int kWarningBurst = 30;

}  // namespace

KafkaServer::KafkaServer(Environment environment, ApiTable apis, KafkaLimits limits)
    : KafkaServer(std::move(environment), std::move(apis), SharedLimits(limits, 1)) {}

KafkaServer::KafkaServer(Environment environment, ApiTable apis, const SharedLimits& limits)
    : environment_(environment),
      apis_(std::move(apis)),
      limits_(limits),
      memory_(limits.settings.buffer_bytes / 2 / limits.servers, environment.executor,
              [this] {
                for (const auto& [id, connection] : connections_) connection->UpdateReading();
              }),
      shared_{environment_, apis_, memory_, statistics_,
              std::bind_front(&KafkaServer::OnHeld, this)},
      warnings_paid_at_(environment.executor.clock().Now()) {
  environment_.warn = std::bind_front(&KafkaServer::Warn, this);
  SetOwnLimits(limits.settings);
}

void KafkaServer::SetOwnLimits(const KafkaLimits& limits) {
  limits_.settings = limits;
  limits_.held.SetLimit(limits.buffer_bytes / 2);
  memory_.SetLimit(limits.buffer_bytes / 2 / limits_.servers);
  environment_.buffer_bytes = limits.buffer_bytes / limits_.servers;
  environment_.max_login = limits.max_login;
}

void KafkaServer::SetConfig(const KafkaLimits& limits, int32_t default_partitions) {
  environment_.executor.CheckCurrent();
  SetOwnLimits(limits);
  limits_.connections->SetLimit(limits.max_connections);
  environment_.default_partitions = default_partitions;
  if (!idle_timer_) return;
  environment_.executor.Cancel(*idle_timer_);
  CloseIdleConnectionsLater();
}

void KafkaServer::Accept(const std::string& listener, std::unique_ptr<ServerStream> stream) {
  const std::string host = HostOfPeer(stream->peer());
  if (!limits_.connections->Take(host)) {
    statistics_.Closed(CloseReason::kLimit);
    return Warn(absl::StrCat("refused the Kafka client at ", stream->peer(), ", because ",
                             limits_.connections->ExplainRefusal(host, "kafka.max.connections")));
  }
  const uint64_t id = ++last_id_;
  auto& connection = connections_[id] = std::make_unique<KafkaConnection>(
      shared_, listener, std::move(stream), std::bind_front(&KafkaServer::Close, this, id));
  ++counts_[listener];
  if (const absl::Status admitted = connection->Admit(); !admitted.ok())
    return Close(id, CloseReason::kLimit, admitted);
  connection->Start();
  connection->UpdateReading();
  if (!idle_timer_) CloseIdleConnectionsLater();
}

void KafkaServer::Close(uint64_t id, std::optional<CloseReason> reason, const absl::Status& why) {
  const std::unique_ptr<KafkaConnection> connection = std::move(connections_.extract(id).mapped());
  --counts_[connection->listener()];
  limits_.connections->Release(HostOfPeer(connection->peer()));
  limits_.held.Remove(connection->held_bytes());
  if (!reason) return;
  statistics_.Closed(*reason);
  if (*reason == CloseReason::kIdle) return;
  Warn(absl::StrCat("closed the connection of ", connection->DescribeClient(),
                    " to the Kafka listener \"", connection->listener(),
                    "\": ", Printable(std::string(why.message()))));
}

// A request can wait for minutes in a rebalance, behind a long poll, or behind a response that its
// client does not read. Other clients must not wait for its memory, so the broker closes that
// connection instead.
void KafkaServer::OnHeld(const KafkaConnection& connection, size_t before) {
  const size_t now_held = connection.held_bytes();
  MemoryShare& held = limits_.held;
  held.Remove(before);
  held.Add(now_held);
  // A single request may exceed the limit.
  while (now_held > before && held.IsExceeded(/*has_one_user=*/held.used_bytes() <= now_held)) {
    const auto largest = std::ranges::max_element(
        connections_, {}, [](const auto& entry) { return entry.second->held_bytes(); });
    Close(largest->first, CloseReason::kLimit,
          MakeError(v1::OVERLOADED,
                    "the requests that wait in the broker have too many bytes, and "
                    "this connection had the most. Raise kafka.buffer.bytes if the client works "
                    "correctly"));
  }
}

void KafkaServer::CloseIdleConnectionsLater() {
  idle_timer_ = environment_.executor.PostAfter(limits_.settings.max_idle / 4, [this] {
    const MonotonicTime now = environment_.executor.clock().Now();
    std::vector<uint64_t> idle;
    for (const auto& [id, connection] : connections_) {
      if (connection->idle_since() + limits_.settings.max_idle <= now) idle.push_back(id);
    }
    for (const uint64_t id : idle) Close(id, CloseReason::kIdle, absl::OkStatus());
    idle_timer_.reset();
    if (!connections_.empty()) CloseIdleConnectionsLater();
  });
}

void KafkaServer::Warn(const std::string& text) {
  const MonotonicTime now = environment_.executor.clock().Now();
  if (warnings_paid_at_ > now + kWarningInterval * kWarningBurst) return;
  warnings_paid_at_ =
      std::max(warnings_paid_at_, now) + kWarningInterval * static_cast<int64_t>(limits_.servers);
  LOG(WARNING) << text;
}

void KafkaServer::AddMetrics(MetricSamples& samples) const {
  statistics_.AddTo(samples);
  for (const auto& [listener, count] : counts_) AddKafkaConnections(listener, count, samples);
  AddKafkaBuffer("waiting", memory_.used_bytes() + limits_.held.used_bytes(), samples);
}

absl::Status KafkaServer::ExplainLength(uint32_t length, std::string_view bytes) {
  const auto invalid = [](std::string why) {
    return MakeError(v1::INVALID_REQUEST, std::move(why));
  };
  switch (GuessProtocol(bytes)) {
    case WireProtocol::kTls:
      return invalid(
          "the client uses TLS, but this listener does not. Set security.protocol=PLAINTEXT at the "
          "client, or SASL_PLAINTEXT if the listener needs a login");
    case WireProtocol::kGrpc:
      return invalid(
          "the client uses gRPC, but this listener serves Kafka's protocol. Give that client the "
          "address in the broker's setting listener");
    case WireProtocol::kHttp:
      return invalid(
          "the client uses HTTP, but this listener serves Kafka's protocol. The broker serves HTTP "
          "at the address in its setting http.listener");
    default:
      return invalid(absl::StrCat("the client has announced a request of ", length,
                                  " bytes, which exceeds kafka.request.max.bytes. It may not be a "
                                  "Kafka client"));
  }
}

}  // namespace conclave::kafka
