#ifndef CONCLAVE_BROKER_SHARE_SESSION_TABLE_H_
#define CONCLAVE_BROKER_SHARE_SESSION_TABLE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "broker/share/acknowledgement.h"
#include "broker/share/progress.h"
#include "broker/share/types.h"
#include "broker/share/unfinished_records.h"
#include "common/base/types/time.h"

namespace conclave::share {

// Knows the sessions of a share partition, and how well their members work. It keeps a broken
// member from using up the attempts of good records (docs/decisions/0102-failed-jobs.md). Not
// thread-safe.
class SessionTable {
 public:
  struct Session {
    MemberInfo member;
    // The session gets records only after this update of the progress is stored.
    UpdateNumber first_update;
    // The last suspect that the session has got.
    OffsetRange suspect = {};
    // The number of records that the member has released since its last accept.
    int64_t releases = 0;
    // The member counts as healthy until this time, because it has just accepted a record.
    MonotonicTime healthy_until = {};
    // The number of members that had recently left after a failure when this one joined.
    int64_t failed_predecessors = 0;
    bool has_accepted = false;
    // After this time, no record waits for the member, because it may be frozen.
    MonotonicTime active_until = MonotonicTime::Never();
    MonotonicTime paused_until = {};
    MonotonicTime no_suspects_until = {};
    // When the member last got records, or joined.
    MonotonicTime served_at = {};
  };

  // Later sessions must have greater ids.
  void Add(SessionId id, Session session, MonotonicTime now);
  void Remove(SessionId id, bool has_crashed, MonotonicTime now);
  // Returns nullptr if the session is not open.
  const Session* Find(SessionId id) const;
  size_t size() const { return sessions_.size(); }

  // Reports that members will probably connect soon, after a crash or a change of the leader.
  void ExpectMembers(MonotonicTime now);

  // In the following methods, the session must be open.
  void SetSuspect(SessionId id, OffsetRange suspect) { sessions_.at(id).suspect = suspect; }
  void SetServed(SessionId id, MonotonicTime now) { sessions_.at(id).served_at = now; }
  void SetActiveUntil(SessionId id, MonotonicTime until) {
    sessions_.at(id).active_until = until;
    ranked_at_.reset();
  }
  // Pauses a member that releases all its records while another member accepts its own.
  void Acknowledged(SessionId id, const Acknowledgement& acknowledgement, MonotonicTime now);
  // Returns true if the session may get a retry. A last attempt goes only to the members that are
  // least likely to be broken.
  bool MayGet(SessionId id, const RetryKind& kind, MonotonicTime now) const;
  // Returns true if the member is a worker that has released many records in a row.
  bool IsFailingWorker(SessionId id) const;

 private:
  // Returns the two active sessions that are least likely to be broken, the better one first.
  const std::vector<SessionId>& BestTwo(MonotonicTime now) const;
  bool HasHealthyMemberExcept(MemberKey member, MonotonicTime now) const;

  std::map<SessionId, Session> sessions_;
  MonotonicTime members_expected_until_;
  MonotonicTime restart_expected_until_;
  int64_t failed_members_ = 0;
  // The last result of BestTwo(). One dispatch needs it for each waiting session.
  mutable std::vector<SessionId> best_;
  mutable std::optional<MonotonicTime> ranked_at_;
};

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_SESSION_TABLE_H_
