#ifndef CONCLAVE_CONTROLLER_CORE_BROKERS_SESSIONS_H_
#define CONCLAVE_CONTROLLER_CORE_BROKERS_SESSIONS_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::controller {

// The sessions of brokers with the active controller. This state is not written to the log: a new
// active controller starts new sessions.
//
// A session ends if no heartbeat arrives within the timeout. It ends early if its stream breaks and
// the broker does not open a new one within the grace period. There are three exceptions to the
// early end:
// - After a change of the active controller, every broker keeps its session for the full timeout.
// - If the streams of several brokers break within one grace period, the cause is probably the
//   network of this controller. None of these sessions ends early.
// - If the stream of an incarnation has broken three times in five minutes, only the timeout
//   applies.
//
// A broker that the controller has allowed to shut down does not connect again, so its session ends
// together with its stream.
//
// The end of a stream is ignored if it belongs to another broker epoch than the session.
class Sessions {
 public:
  Sessions(Duration timeout, Duration grace) : timeout_(timeout), grace_(grace) {}

  // Changes the session timeout and the grace period for reconnecting. A running session gets the
  // new timeout with its next heartbeat.
  void SetTimes(Duration timeout, Duration grace) {
    timeout_ = timeout;
    grace_ = grace;
  }

  // Starts the session of a new incarnation, with the full timeout and without a stream.
  void Begin(BrokerId broker, BrokerEpoch epoch, MonotonicTime now);
  // Starts a session after a change of the active controller: it cannot end early before the full
  // timeout.
  void BeginAfterChangeOfController(BrokerId broker, BrokerEpoch epoch, MonotonicTime now);
  // Ends the session of a broker now. Expire() does not return it.
  void End(BrokerId broker);
  void Forget(BrokerId broker);
  void Clear();

  // Records that the broker opened a stream. Starts a session if there is none with this epoch.
  void OnStreamOpened(BrokerId broker, BrokerEpoch epoch, MonotonicTime now);
  // Records that a stream of the broker broke. It matters only if the broker has no other open
  // stream; it may have opened a new one already.
  void OnStreamBroken(BrokerId broker, BrokerEpoch epoch, MonotonicTime now);
  // Records a heartbeat. Starts a session if there is none with this epoch.
  void OnHeartbeat(BrokerId broker, BrokerEpoch epoch, MonotonicTime now);
  // Records that the controller has allowed the broker to stop.
  void OnStopAllowed(BrokerId broker, BrokerEpoch epoch);

  // Returns true if the broker has a session that has not ended.
  bool IsLive(BrokerId broker) const;
  // Returns true if the broker has a live session with an open stream.
  bool IsConnected(BrokerId broker) const;

  struct Ended {
    BrokerId broker;
    BrokerEpoch epoch;
    // The time at which the session ended, which may be earlier than the call of Expire().
    MonotonicTime at;
    // The reason, as text for operators.
    std::string why;
  };

  // Ends the sessions that have expired and returns them, in the order of their end times.
  std::vector<Ended> Expire(MonotonicTime now);
  // Returns the time at which the next session expires; Never() if there is no live session.
  MonotonicTime NextDeadline() const;

 private:
  struct Session {
    BrokerEpoch epoch;
    bool live = true;
    bool may_stop = false;
    int open_streams = 0;
    MonotonicTime timeout_at;
    // When the session ends before its timeout, because its stream has broken and the broker has
    // not opened a new one. Never() if only the timeout applies.
    MonotonicTime early_at = MonotonicTime::Never();
    // Before this time, a broken heartbeat stream does not end the session.
    MonotonicTime full_until;
    // When this incarnation's stream broke within the last five minutes, oldest first; at most
    // three times.
    std::vector<MonotonicTime> breaks;
    // When a stream of this broker last broke, under any incarnation.
    std::optional<MonotonicTime> last_break;

    MonotonicTime EndsAt() const;
  };

  Session* Find(BrokerId broker, BrokerEpoch epoch);
  Session& FindOrBegin(BrokerId broker, BrokerEpoch epoch, MonotonicTime now);
  void Revive(Session& session, MonotonicTime now) const;
  std::string WhyEnded(const Session& session) const;
  // Returns true if another broker's stream also broke within the last grace period, which suggests
  // a network problem of the controller. The sessions of those brokers then keep their full
  // timeout.
  bool IsBreakShared(BrokerId broker, MonotonicTime now);

  Duration timeout_;
  Duration grace_;
  std::map<BrokerId, Session> sessions_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BROKERS_SESSIONS_H_
