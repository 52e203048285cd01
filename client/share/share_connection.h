#ifndef CONCLAVE_CLIENT_SHARE_SHARE_CONNECTION_H_
#define CONCLAVE_CLIENT_SHARE_SHARE_CONNECTION_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "client/share/session_ledger.h"
#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/network/rpc/reconnecting_stream.h"
#include "common/network/transport/transport.h"

namespace conclave::client {

// Carries the messages of a SessionLedger to its leader, and opens a new stream after a failure.
// All methods and callbacks run on the executor.
class ShareConnection
    : private ReconnectingStream<v1::ShareSessionRequest, v1::ShareSessionResponse>::Handler {
 public:
  // The connection calls `changed` after each event; with an error if the stream has broken. All
  // references must outlive the connection.
  ShareConnection(BrokerId leader, v1::ShareSessionOptions options, SessionLedger::Output& output,
                  Transport& transport, Executor& executor, const Random& random,
                  std::function<void(const absl::Status&)> changed);

  SessionLedger& ledger() { return ledger_; }
  const std::string& endpoint() const { return endpoint_; }
  // Sets the leader's address, as host:port. Call it before the first Flush().
  void SetEndpoint(const std::string& endpoint);
  // Sends the pending acknowledgements and other changes to the leader. Does nothing during the
  // reconnect backoff.
  void Flush(std::optional<int32_t> credit);
  // Asks the leader to end the session. Returns true if it has ended. Flush() then does nothing.
  bool End();

 private:
  void OnMayOpen() override { changed_(absl::OkStatus()); }
  void OnMessage(v1::ShareSessionResponse response) override;
  void OnClosed(absl::Status status) override;

  const BrokerId leader_;
  const v1::ShareSessionOptions options_;
  const Clock& clock_;
  const std::function<void(const absl::Status&)> changed_;
  std::string endpoint_;
  SessionLedger ledger_;
  bool is_ending_ = false;
  ReconnectingStream<v1::ShareSessionRequest, v1::ShareSessionResponse> stream_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_SHARE_SHARE_CONNECTION_H_
