#ifndef CONCLAVE_BROKER_KAFKA_EXCHANGE_CONNECTION_AUTH_STATE_H_
#define CONCLAVE_BROKER_KAFKA_EXCHANGE_CONNECTION_AUTH_STATE_H_

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "common/base/types/time.h"
#include "common/data/kafka/api_key.h"
#include "common/network/rpc/call_guard.h"
#include "common/network/rpc/client_counts.h"
#include "common/network/rpc/gate.h"
#include "common/network/rpc/request_context.h"
#include "common/network/transport/library_name.h"

namespace conclave::kafka {

// The identity, the login state and the quotas of the client of one connection. The operations
// themselves check the permissions for single topics and groups.
//
// Not thread-safe; use it on the executor of the connection.
class ConnectionAuthState {
 public:
  // `gate` must outlive this object.
  ConnectionAuthState(Gate& gate, RequestContext client)
      : gate_(gate), client_(std::move(client)) {}

  // The context for the requests of the connection.
  const RequestContext& client() const { return client_; }
  void SetClientId(std::string id);
  void SetLibrary(const LibraryName& library);
  // Stores the client's authenticated identity. It expires at `ends`, unless the client
  // re-authenticates.
  void SetLogin(Login login, MonotonicTime ends = MonotonicTime::Never());

  // Returns an error if the client has no valid login. The connection must then be closed.
  absl::Status CheckLogin(MonotonicTime now);
  // Returns the client's ACL permissions, for Kafka handlers that must authorize a request
  // themselves.
  Permissions& permissions() { return GuardOf(v1::QUOTA_KIND_NONE); }
  // Returns how long a request must wait because of the client's quota.
  Duration ThrottleTime(ApiKey key);
  // Returns how long a request must wait because of the quotas for requests and connections.
  Duration PauseBefore(ApiKey key, MonotonicTime now) const;

  // Counts the new connection. Returns an error if its address is too far over its quota; the
  // connection must then be closed.
  absl::Status ChargeConnection(MonotonicTime now);
  // Counts a request that starts. If the client is over its quota, the next request must wait.
  void ChargeRequest(ApiKey key, MonotonicTime now);
  // Counts a request that has failed.
  void CountError();
  // Adds the counts that were buffered before the login to the broker's client statistics. Call it
  // when the connection ends.
  void FlushCounts();

  // Returns the operations that the client may do on a resource, as Kafka's bits (KIP-430).
  int32_t AuthorizedOperations(v1::ResourceType type, std::string_view name);

 private:
  CallGuard& GuardOf(v1::QuotaKind quota);

  Gate& gate_;
  RequestContext client_;
  MonotonicTime login_ends_ = MonotonicTime::Never();
  std::optional<MonotonicTime> paused_until_;
  // Buffers the statistics of the first requests, until the user and the client library are known.
  std::optional<ClientCounts> handshake_counts_ = ClientCounts{.new_connections = 1};
  // The objects that check the client's permissions and quota, one for each kind of quota. Each is
  // created at its first use.
  std::array<std::shared_ptr<CallGuard>, v1::QuotaKind_ARRAYSIZE> guards_;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_EXCHANGE_CONNECTION_AUTH_STATE_H_
