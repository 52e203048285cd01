#ifndef CONCLAVE_BROKER_SHARE_SESSION_TABLE_H_
#define CONCLAVE_BROKER_SHARE_SESSION_TABLE_H_

#include <cstddef>
#include <cstdint>
#include <map>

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
    MonotonicTime paused_until = {};
    MonotonicTime no_suspects_until = {};
  };

  void Add(SessionId id, const Session& session) { sessions_.emplace(id, session); }
  void Remove(SessionId id) { sessions_.erase(id); }
  // Returns nullptr if the session is not open.
  const Session* Find(SessionId id) const;
  size_t size() const { return sessions_.size(); }

  // Reports that members will probably connect soon, after a crash or a change of the leader.
  void ExpectMembers(MonotonicTime now);

  // In the following methods, the session must be open.
  void SetSuspect(SessionId id, OffsetRange suspect) { sessions_.at(id).suspect = suspect; }
  // Pauses a member that releases all its records while another member accepts its own.
  void Acknowledged(SessionId id, const Acknowledgement& acknowledgement, MonotonicTime now);
  // Returns true if the session may get a retry. A last attempt goes to another member than the one
  // that has failed all earlier attempts, and to a healthy member, if such members exist.
  bool MayGet(SessionId id, const RetryKind& kind, MonotonicTime now) const;

 private:
  bool HasHealthyMemberExcept(MemberKey member, MonotonicTime now) const;

  std::map<SessionId, Session> sessions_;
  MonotonicTime members_expected_until_;
};

}  // namespace conclave::share

#endif  // CONCLAVE_BROKER_SHARE_SESSION_TABLE_H_
