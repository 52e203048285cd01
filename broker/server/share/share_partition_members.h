#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_PARTITION_MEMBERS_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_PARTITION_MEMBERS_H_

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "broker/server/share/share_delivery_target.h"
#include "broker/share/record_acquisition.h"
#include "broker/share/share_partition.h"
#include "broker/share/types.h"
#include "common/base/budget/fair_budget.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// The members that read one share partition, and the order in which they get records.
//
// Not thread-safe; use it on the shard's executor.
class SharePartitionMembers {
 public:
  // A member whose stream has broken keeps its locks for this time.
  static constexpr Duration kReconnectTime = Duration::Seconds(1);

  // Identifies a member. It includes the principal, so that nobody can take over the record locks
  // of another user.
  struct Name {
    std::string principal;
    std::string member_id;
    // See v1::ShareSessionOptions.is_worker.
    bool is_worker = false;

    friend auto operator<=>(const Name&, const Name&) = default;
  };

  struct Member {
    Name name;
    // The session that receives the member's records; nullptr while the member is disconnected.
    ShareDeliveryTarget* receiver = nullptr;
    bool is_waiting = false;
    // The time of the last call of Wake(), and the log end offset at that time.
    MonotonicTime woken_at = {};
    Offset log_end = {};
    FairBudget::Reservation memory = nullptr;
  };

  // `state` is empty until the coordinator has returned the group's stored progress. `state` must
  // outlive this object.
  SharePartitionMembers(const PartitionId& id, std::optional<share::SharePartition>& state)
      : id_(id), state_(state) {}

  // Opens a session in the SharePartition for each member. Call it once, after the constructor's
  // `state` has received its value.
  void OpenSessions(share::Now now);
  // Adds a member, or moves it to a new stream. The member then keeps only the record locks in
  // `held`. `receiver` must exist until it is detached.
  share::SessionId Attach(const Name& name, ShareDeliveryTarget& receiver,
                          std::span<const share::Delivery> held, share::Now now,
                          FairBudget::Reservation memory);
  // Stops delivering records to a member. Tick() detaches the member when it has no locked records,
  // or at `deadline`.
  void Pause(share::SessionId session, MonotonicTime deadline = MonotonicTime::Never()) {
    paused_[session] = deadline;
  }
  void Resume(share::SessionId session) { paused_.erase(session); }
  // Detaches the member's ShareDeliveryTarget. The member keeps its locks until `deadline`.
  void Disconnect(share::SessionId session, MonotonicTime deadline);
  // Detaches members because of an error. Their current deliveries do not count toward the delivery
  // limit.
  void Expel(share::SessionId session, const absl::Status& why, share::Now now);
  void ExpelUnauthorized(share::Now now);
  // Returns true if a connected member has all the permissions that it needs now.
  bool HasAuthorizedMember() const;
  // Detaches the sessions of all members, because the share partition ends.
  void Close(const absl::Status& why);

  // Appends a member to the queue of members that wait for records. Returns false if it was queued
  // already.
  bool Wake(share::SessionId session, Offset log_end, MonotonicTime now);
  void Enqueue(share::SessionId session);
  // Empties the queue of members that wait for records, and returns those that are not paused.
  std::vector<share::SessionId> TakeWaiting();

  void Tick(share::Now now);
  MonotonicTime NextDeadline() const;
  const Member* Find(share::SessionId session) const;
  size_t size() const { return members_.size(); }

 private:
  void Remove(share::SessionId session, const absl::Status& why, share::Now now);

  const PartitionId id_;
  std::optional<share::SharePartition>& state_;
  share::SessionId last_session_;
  std::map<share::SessionId, Member> members_;
  std::map<Name, share::SessionId> sessions_;
  std::map<share::SessionId, MonotonicTime> paused_;
  std::vector<share::SessionId> waiting_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_PARTITION_MEMBERS_H_
