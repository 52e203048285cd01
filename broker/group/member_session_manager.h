#ifndef CONCLAVE_BROKER_GROUP_MEMBER_SESSION_MANAGER_H_
#define CONCLAVE_BROKER_GROUP_MEMBER_SESSION_MANAGER_H_

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "broker/group/assignor.h"
#include "broker/group/group_runtime.h"
#include "broker/group/runtime_types.h"
#include "common/base/types/time.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// Keeps the streams and the deadlines of the members of groups of type `consumer`, and sends the
// messages to them. Each member in the speculative image has one session. This class writes no
// records. Not thread-safe. The arguments of the constructor must outlive the object.
class MemberSessionManager {
 public:
  // The state that a member has reported in its messages.
  struct Reports {
    // The partitions that the member owned according to its last report on this stream; nullopt
    // before the first one.
    std::optional<PartitionSet> owned;
    // The greatest epoch that a Kafka consumer has sent in its heartbeats. A message with a smaller
    // epoch is stale.
    GroupEpoch reported_epoch;
  };
  // The reasons for removals, by group id and member id.
  using Reasons = std::map<std::string, std::map<std::string, std::string>>;

  explicit MemberSessionManager(GroupRuntime& runtime) : runtime_(runtime) {}

  // --- Sessions ---

  // Gives each loaded member a full session timeout, because none has contacted this coordinator.
  void Activate(Now now);
  // Makes sure that there is exactly one session for each member. If the session of a former member
  // still has a stream, the stream ends with the status `why`.
  void Sync(Now now, const absl::Status& why);
  // Extends a member's session. Returns the state that the member has reported, which is valid
  // until the session ends.
  Reports& Renew(const MemberName& name, MonotonicTime ends_at);
  // Starts the session of a classic member, or starts all its deadlines again.
  void Restart(const MemberName& name, Now now);
  // Starts or stops the deadline by which the member must revoke its partitions. A classic member
  // must join again by this deadline.
  void WatchRevocations(const MemberName& name, Now now);
  // Returns the members that have missed a deadline, and schedules a tick for the next deadline of
  // the remaining members.
  Reasons FindExpired(Now now);
  // Ends the session of a removed member. If the member has a stream, returns the action that ends
  // the stream. The caller must run that action only after the removal is committed.
  std::optional<MemberDismissal> End(const MemberName& name, const std::string& reason,
                                     bool has_left);
  void EndAll(const absl::Status& why);
  // Returns UNKNOWN_MEMBER_ID, with the reason if the member was removed recently.
  absl::Status UnknownMember(const MemberName& name) const;

  // --- Streams ---

  // Makes `stream` the member's current stream. Creates the session if needed, and ends the
  // member's previous stream.
  void AttachStream(StreamId stream, const MemberName& name, Now now);
  void StreamClosed(StreamId stream, Now now);
  std::optional<StreamId> StreamOf(const MemberName& name) const {
    return sessions_.at(name).stream;
  }
  std::optional<MemberName> MemberOf(StreamId stream) const;
  bool IsEnding(StreamId stream) const { return ending_.contains(stream); }
  void AnswerHeartbeat(const MemberName& name);
  // Execute() runs a deferred action for a member after its records are committed. Fail() handles
  // the action if the append has failed.
  void Execute(Deferred deferred);
  void Fail(const Deferred& deferred, const absl::Status& why, Now now);

 private:
  // The lease of a member, and everything about it that is not stored in records.
  struct Session {
    std::optional<StreamId> stream;
    // True after the first assignment has been sent on this stream.
    bool welcomed = false;
    MonotonicTime ends_at;
    // The time at which the member is removed because its stream is broken. Set only for dynamic
    // members.
    MonotonicTime grace_ends_at = MonotonicTime::Never();
    // The time at which the member is removed because it has not revoked its partitions. Never() if
    // it has nothing to revoke.
    MonotonicTime rebalance_ends_at = MonotonicTime::Never();
    Reports reports;
    // The epoch that was last sent to the member on this stream; 0 if none was sent.
    GroupEpoch sent_epoch;
  };

  void RememberRemoval(const MemberName& name, const std::string& reason);
  v1::CoordinatorMessage NewMessage(const MemberName& name, GroupEpoch epoch) const;
  void SendAssignment(const MemberName& name);

  GroupRuntime& runtime_;
  std::map<MemberName, Session> sessions_;
  std::map<StreamId, MemberName> streams_;
  // The streams of removed members. They get a last message when the removal has been committed.
  std::set<StreamId> ending_;
  // The reasons why members were recently removed. A removed member that reconnects gets the reason
  // in its error.
  std::map<MemberName, std::string> removals_;
  std::deque<MemberName> removals_in_order_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_MEMBER_SESSION_MANAGER_H_
