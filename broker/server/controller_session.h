#ifndef CONCLAVE_BROKER_SERVER_CONTROLLER_SESSION_H_
#define CONCLAVE_BROKER_SERVER_CONTROLLER_SESSION_H_

#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/network/rpc/endpoint_chooser.h"
#include "common/network/rpc/reconnecting_stream.h"
#include "common/network/transport/transport.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::broker {

using SessionStream = ReconnectingStream<v1::BrokerHeartbeat, v1::BrokerHeartbeatReply>;

// A broker's session with the active controller. It registers the broker, keeps a stream to the
// active controller open, and sends heartbeats on it. If the controller reports that the
// registration is no longer valid, it registers the broker again.
//
// Not thread-safe; used on `executor`, and destroyed after that has stopped. All references must
// outlive it.
class ControllerSession : private SessionStream::Handler {
 public:
  struct Options {
    v1::RegisterBrokerRequest registration;
    Duration heartbeat_interval;
  };

  struct Events {
    // Returns the index of the last metadata batch that the broker has applied, for heartbeats.
    std::function<LogIndex()> metadata_index;
    // These callbacks add the data directories to a registration, and the state of the directories
    // to a heartbeat.
    std::function<void(v1::RegisterBrokerRequest&)> add_directories;
    std::function<void(v1::BrokerHeartbeat&)> add_reports;
    // Called after each registration, with its broker epoch.
    std::function<void(BrokerEpoch)> on_registered;
    std::function<void(const v1::BrokerHeartbeatReply&)> on_reply;
    // Called when the controllers refuse this broker permanently. The process must end.
    std::function<void(const absl::Status&)> on_refused;
    // Returns the position of the newest metadata that the broker has applied.
    std::function<v1::HistoryMark()> history = [] { return v1::HistoryMark(); };
    // Called with the reason when the controllers refuse the registration because their metadata
    // history diverges from the broker's. The session keeps trying.
    std::function<void(const std::string&)> on_other_history = [](const std::string&) {};
  };

  // `controllers` chooses the controller. Other callers may share it. `random` varies the pauses
  // between attempts to connect.
  ControllerSession(Options options, Events events, EndpointChooser& controllers,
                    Transport& transport, Executor& executor, const Random& random);
  ~ControllerSession() override;

  void Start();

  // Sends a heartbeat now, in addition to the regular ones. Does nothing while no stream is open.
  void SendHeartbeat();
  // Reports in all following heartbeats that the broker has recovered its logs and its producer
  // state. Sends a heartbeat at once.
  void SetReady();
  // Asks the controller to move the leadership of all partitions to other brokers. Sends a
  // heartbeat at once.
  void RequestShutdown();

  // Sets the brokers that the following heartbeats report as unreachable. Does not send a
  // heartbeat.
  void SetUnreachable(const std::set<BrokerId>& unreachable_brokers);

  // Returns the epoch of the current registration; nullopt if there is none.
  std::optional<BrokerEpoch> epoch() const { return epoch_; }
  // Returns when the broker sent the heartbeat that the last reply has answered. The reply itself
  // may have waited for long, for example while the process was paused.
  MonotonicTime answered_heartbeat_sent_at() const { return answered_sent_at_; }
  // Returns when the broker sent the oldest heartbeat after the last answered one, on any stream.
  std::optional<MonotonicTime> waiting_since() const { return waiting_since_; }
  // Returns the controller to which the broker is connected, or tries to connect.
  const std::string& endpoint() const { return endpoint_; }
  // Returns why the broker has no session; empty if the active controller answers.
  const std::string& problem() const { return problem_; }

 private:
  void Register();
  void OnRegistered(absl::StatusOr<v1::RegisterBrokerResponse> response);
  void OpenStream();
  void OnMayOpen() override;
  void OnMessage(v1::BrokerHeartbeatReply reply) override;
  void OnClosed(absl::Status status) override;
  // Returns true if the answer to a registration shows that no retry can succeed.
  bool IsFinal(const absl::Status& status);
  // Chooses the controller for the next attempt, and starts the pause before it.
  void HandleFailure(const absl::Status& why);
  void ScheduleHeartbeat();

  Options options_;
  const Events events_;
  Transport& transport_;
  Executor& executor_;
  EndpointChooser& controllers_;
  SessionStream stream_;

  std::optional<BrokerEpoch> epoch_;
  bool was_registered_ = false;
  // True if the controllers have refused the broker because of a diverging metadata history.
  // Further failures are then not logged, so that they do not hide this cause.
  bool has_other_history_ = false;
  std::string endpoint_;
  // True if the controller has answered a heartbeat on the current stream.
  bool stream_accepted_ = false;
  // When the unanswered heartbeats on the current stream were sent. Each gets one reply, in order.
  std::deque<MonotonicTime> unanswered_;
  MonotonicTime answered_sent_at_;
  std::optional<MonotonicTime> waiting_since_;
  // The endpoints that turned out to belong to another cluster.
  std::set<std::string> foreign_endpoints_;
  // The last failure that was logged, so that a repeated one is logged only once.
  std::string logged_failure_;
  std::string problem_;

  bool ready_ = false;
  bool wants_shutdown_ = false;
  std::set<BrokerId> unreachable_brokers_;
  // The heartbeat interval in use. It may be shorter than configured if the controller has a short
  // timeout for fencing silent brokers.
  Duration interval_ = options_.heartbeat_interval;
  TimerId heartbeat_timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_CONTROLLER_SESSION_H_
