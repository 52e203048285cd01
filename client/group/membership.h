#ifndef CONCLAVE_CLIENT_GROUP_MEMBERSHIP_H_
#define CONCLAVE_CLIENT_GROUP_MEMBERSHIP_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "client/group/coordinator_caller.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/rpc/reconnecting_stream.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/group.pb.h"

namespace conclave::client {

// Partitions and the ids of their topics. A partition of a topic that was deleted and created again
// has another topic id, and counts as another partition.
using GroupPartitions = std::map<TopicPartition, TopicId>;

// A member's session with the coordinator of its group (KIP-848). The member joins on a stream,
// sends heartbeats, reports the partitions that it owns, and receives its target assignment. If the
// stream breaks, the member opens a new one with the same member id and epoch.
//
// The member chooses its id itself. If the answer to a join is lost, the retry does not add a
// second member (KIP-1082).
//
// Call all methods on the executor. Callbacks run on it, too. Destroy the object either on the
// executor, but not from one of its callbacks, or after the executor has stopped. All references
// must outlive it.
class Membership : private ReconnectingStream<v1::MemberMessage, v1::CoordinatorMessage>::Handler {
 public:
  struct Options {
    std::string client_id;
    // The instance id for static membership (KIP-345); empty for a dynamic member.
    std::string instance_id;
    // The requested assignment strategy: uniform, range or sticky; uniform if it is empty.
    std::string assignor;
    Duration session_timeout;
    Duration rebalance_timeout;
  };

  class Owner {
   public:
    virtual ~Owner() = default;
    // Called with the complete target assignment. The member revokes partitions that are not in it,
    // starts the new ones, and calls ReportOwned() after each step. `reason` describes the
    // rebalance for people.
    virtual void OnAssigned(GroupPartitions partitions, const std::string& reason) = 0;
    // Called when the member lost its membership (UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH). It owns
    // no partitions any more; other members may own them already. It joins again under a new member
    // id, unless Leave() was called.
    virtual void OnLost(const absl::Status& why) = 0;
    // Called with an error when the coordinator has been silent for so long that it may remove the
    // member. The member must then return no records. Called with OK when the coordinator answers
    // again.
    virtual void OnContact(const absl::Status& status) = 0;
    // Called when the coordinator refuses the member. The member does not retry until Subscribe()
    // is called.
    virtual void OnRefused(const absl::Status& why) = 0;
  };

  Membership(Options options, CoordinatorCaller& caller, Transport& transport, Executor& executor,
             const Random& random, Owner& owner);
  ~Membership() override;

  // Joins the group, or changes the subscription. Must not be called while the member leaves.
  void Subscribe(std::vector<std::string> topics);
  // Reports the partitions that the member owns now to the coordinator.
  void ReportOwned(const GroupPartitions& owned);
  // Call this if the coordinator refused a commit because this member is no longer in the group.
  void Lost(const absl::Status& why);
  // Leaves the group. A static member leaves temporarily: the coordinator keeps its partitions
  // until its session times out. `done` is called once. It gets an error if the coordinator could
  // not be notified before the deadline; the coordinator then removes the member at the latest when
  // its session times out. The owner gets no further calls.
  void Leave(MonotonicTime deadline, absl::AnyInvocable<void(absl::Status)> done);

  // The id and epoch for requests of the current membership. The epoch is 0 until the member has
  // joined.
  const std::string& member_id() const { return member_id_; }
  int32_t member_epoch() const { return member_epoch_; }

 private:
  enum class State { kOut, kMember, kLeaving };

  void OnMayOpen() override;
  void OnMessage(v1::CoordinatorMessage message) override;
  void OnClosed(absl::Status status) override;

  void Connect();
  void Open(const std::string& endpoint);
  // Returns true while the member that has this instance id may be dead. The coordinator notices
  // that only after its session timeout.
  bool WaitsForInstance(const absl::Status& status);
  void Ended(const absl::Status& status);
  void SendHeartbeat();
  void ArmHeartbeat();
  void RenewContact();
  void BeginIncarnation();
  void FinishLeaving(absl::Status status);
  int32_t LeavingEpoch() const;
  void Fill(v1::MemberSubscription& subscription) const;
  void Fill(v1::OwnedPartitions& owned) const;

  const Options options_;
  CoordinatorCaller& caller_;
  Executor& executor_;
  Random random_;
  Owner& owner_;
  ReconnectingStream<v1::MemberMessage, v1::CoordinatorMessage> stream_;

  State state_ = State::kOut;
  std::vector<std::string> topics_;
  std::string member_id_;
  int32_t member_epoch_ = 0;
  // True if the coordinator may know the current member id.
  bool may_be_known_ = false;
  // When the coordinator first said that another member has the instance id.
  std::optional<MonotonicTime> instance_refused_at_;
  GroupPartitions owned_;

  bool finding_ = false;
  // True if the coordinator has answered the first message of the current stream.
  bool stream_accepted_ = false;
  MonotonicTime last_message_at_;
  Duration heartbeat_interval_ = Duration::Seconds(1);
  TimerId heartbeat_timer_;
  TimerId contact_timer_;
  bool has_lost_contact_ = false;
  TimerId leave_timer_;
  absl::AnyInvocable<void(absl::Status)> leave_done_;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_GROUP_MEMBERSHIP_H_
