#ifndef CONCLAVE_BROKER_KAFKA_CONNECTION_KAFKA_CONNECTION_H_
#define CONCLAVE_BROKER_KAFKA_CONNECTION_KAFKA_CONNECTION_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "broker/kafka/connection/kafka_statistics.h"
#include "broker/kafka/connection/request_memory_limiter.h"
#include "broker/kafka/exchange/api_table.h"
#include "broker/kafka/exchange/kafka_exchange.h"
#include "common/base/buffer/buffer.h"
#include "common/data/kafka/frame.h"
#include "common/data/kafka/reader.h"
#include "common/network/transport/transport.h"

namespace conclave::kafka {

// The connection of one Kafka client. It starts a handler for each request, and sends the responses
// in the order of the requests. It stops reading while a request must wait for earlier ones, while
// too many are in progress, while the client does not read its responses, and while it is over its
// quota.
//
// Not thread-safe; use it on the executor of the environment.
class KafkaConnection : private StreamHandler {
 public:
  // The limits for the requests of a connection that have no response yet. A single request may be
  // larger.
  static constexpr size_t kMaxRequests = 64;
  static constexpr size_t kMaxRequestBytes = size_t{16} << 20;

  // The objects that all connections of a KafkaServer share. The references must outlive the
  // connection.
  struct Shared {
    Environment& environment;
    const ApiTable& apis;
    RequestMemoryLimiter& memory;
    KafkaStatistics& statistics;
    // Called after held_bytes() has changed, with its previous value. May destroy any connection.
    std::function<void(const KafkaConnection&, size_t before)> on_held;
  };
  // Called once when the connection ends; it must destroy the connection. The reason is absent if
  // the client has closed it.
  using OnEnd = std::function<void(std::optional<CloseReason>, const absl::Status& why)>;

  // The messages of `stream` are frames without their lengths.
  KafkaConnection(const Shared& shared, std::string listener, std::unique_ptr<ServerStream> stream,
                  OnEnd on_end);

  ~KafkaConnection() override;

  // Counts the connection against the connection rate quota. Call this before Start(). Returns an
  // error if the quota of the client's address refuses the connection.
  absl::Status Admit() { return state_.access.ChargeConnection(Now()); }
  void Start() { stream_->Start(this); }
  // Pauses or resumes reading from the socket. Call this after RequestMemoryLimiter::is_full() has
  // changed.
  void UpdateReading();
  // Returns the time at which the connection became idle; Never() while a request is in progress.
  MonotonicTime idle_since() const;
  const std::string& listener() const { return state_.access.client().listener; }
  const std::string& peer() const { return state_.access.client().peer; }
  // The size of the requests that the connection keeps in memory: those that wait for earlier ones,
  // and a running request that blocks later requests (KafkaExchange::runs_alone()).
  size_t held_bytes() const { return held_bytes_; }
  // Returns the client's address and id, for the log.
  std::string DescribeClient() const;

 private:
  struct Arrived {
    RequestHeader header;
    // The reader is positioned at the start of the request's body.
    std::unique_ptr<Reader> reader;
    size_t bytes = 0;
    MonotonicTime time;
    // True if the request has had to wait for the client's quota.
    bool was_throttled = false;
    // The handler; nullptr for ApiVersions, which the connection answers itself.
    const ApiTable::Entry* api = nullptr;
  };
  struct Running {
    Running(ConnectionState& state, RequestContext context, const Arrived& request,
            MonotonicTime now);

    const ApiKey key;
    const MonotonicTime start;
    const bool is_bare_token;
    KafkaExchange exchange;
    std::optional<Future<Buffer>> response;
  };

  void OnMessage(Buffer frame) override;
  void OnHalfClose() override;
  void OnDrained() override { Advance(); }
  void OnClosed(absl::Status status) override;

  absl::Status ReadHeader(Arrived& request) const;
  // Sends the responses that are due, and starts the requests that may start. May destroy this
  // object.
  void Advance();
  // Completes the oldest running request. Returns an error if the connection must be closed.
  absl::Status FinishFirst();
  void AbandonFirst();
  bool MayStart(const Arrived& request) const;
  // Returns true if the request must wait for the client's quota. Advance() is then called later.
  bool Throttle(Arrived& request);
  Duration ThrottleTime(ApiKey key);
  // Returns true for a throttled request whose response the client does not await any more. The
  // client sends such records again, so the broker must not store them.
  bool IsGivenUp(const Arrived& request) const;
  // Logs the client in with its certificate, if it has one.
  absl::Status ReadProof();
  // Ends the connection when its certificate is revoked, even if the client sends no request.
  void WatchCertificate(std::shared_ptr<const PeerCertificate> certificate);
  // Returns an error if the client may not send this request now. The connection must then be
  // closed.
  absl::Status CheckLogin(const Arrived& request);
  void StartRequest(Arrived request);
  void End(std::optional<CloseReason> reason, const absl::Status& why);
  MonotonicTime Now() const { return shared_.environment.executor.clock().Now(); }

  const Shared& shared_;
  const std::unique_ptr<ServerStream> stream_;
  OnEnd on_end_;
  ConnectionState state_;
  std::deque<Arrived> arrived_;
  size_t arrived_bytes_ = 0;
  size_t held_bytes_ = 0;
  std::list<Running> running_;
  size_t running_bytes_ = 0;
  MonotonicTime last_request_ended_;
  bool is_reading_ = true;
  bool has_read_proof_ = false;
  // True after the first fetch. The connection then ignores changes of the client id, so that all
  // its fetches count against the same quota.
  bool has_fetched_ = false;
  std::optional<TimerId> throttle_timer_;
  std::optional<TimerId> certificate_timer_;
  // The end of the throttle time of the last produce response.
  MonotonicTime produces_again_at_;
  bool has_client_closed_ = false;
  // False after a request was abandoned, because later responses would be out of order.
  bool sends_responses_ = true;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_CONNECTION_KAFKA_CONNECTION_H_
