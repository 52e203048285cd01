#ifndef CONCLAVE_CONTROLLER_SERVER_BROKER_SESSIONS_H_
#define CONCLAVE_CONTROLLER_SERVER_BROKER_SESSIONS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/ids.h"
#include "common/network/rpc/server.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::controller {

// The streams on which brokers send heartbeats to the active controller. A stream belongs to the
// broker and the broker epoch of its first heartbeat. Not thread-safe; must be used on the
// controller's executor.
class BrokerSessions {
 public:
  using Stream = TypedServerStream<v1::BrokerHeartbeat, v1::BrokerHeartbeatReply>;

  // The functions that handle the events of all streams. If `opened` or `heartbeat` returns an
  // error, the stream ends with that error.
  struct Events {
    // Called with the first heartbeat of a stream. `heartbeat` is called with the same message
    // afterwards.
    std::function<absl::Status(const v1::BrokerHeartbeat&)> opened;
    std::function<absl::StatusOr<v1::BrokerHeartbeatReply>(const v1::BrokerHeartbeat&)> heartbeat;
    // Called when a stream has ended for which `opened` returned OK.
    std::function<void(BrokerId, BrokerEpoch)> broken;
  };

  explicit BrokerSessions(Events events);
  ~BrokerSessions();

  // Starts to read from a new stream.
  void Accept(std::unique_ptr<Stream> stream);
  // Ends all streams with `why`, because this controller is no longer active. The brokers then
  // connect to the active one.
  void CloseAll(const absl::Status& why);

 private:
  class Session;

  const Events events_;
  // The open streams by number. An ordered map keeps the simulation reproducible.
  std::map<uint64_t, std::unique_ptr<Session>> sessions_;
  uint64_t last_session_ = 0;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_BROKER_SESSIONS_H_
