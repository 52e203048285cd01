#ifndef CONCLAVE_TESTS_SIMULATION_SHARE_QUEUE_HISTORY_H_
#define CONCLAVE_TESTS_SIMULATION_SHARE_QUEUE_HISTORY_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "broker/share/acknowledgement.h"
#include "broker/share/progress.h"
#include "broker/share/record_acquisition.h"
#include "broker/share/share_config.h"
#include "broker/share/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "tests/simulation/share/model_log.h"

namespace conclave::share {

// Checks what the members of a share group see, from one reset of the group to the next. It keeps
// its own table of locks, record by record.
class QueueHistory {
 public:
  // `log` must outlive this object. The group begins at `start`.
  QueueHistory(const ShareConfig& config, const ModelLog& log, Offset start)
      : config_(config), log_(log), first_offset_(start) {}

  void Delivered(ClaimId claim, SessionId session, const Delivery& delivery, MonotonicTime now);
  // Call this before the leader gets the request.
  void Sent(ClaimId claim, SessionId session, RequestId request,
            const Acknowledgement& acknowledgement, MonotonicTime now);
  void Answered(const AcknowledgementResult& result);
  // Reports that a worker has renewed a lock that it may have lost before.
  void Restored(ClaimId claim, SessionId session, const Delivery& delivery, MonotonicTime now);
  void SessionOpened(SessionId session, MemberInfo member) { members_[session] = member; }
  void SessionClosed(SessionId session) { closed_sessions_.insert(session); }
  void DeadLettersCommitted(OffsetRange offsets);
  void Stored(const Progress& progress, MonotonicTime now);
  // Ends this history, and returns the one after an operator has reset the group to `start`.
  QueueHistory Reset(Offset start);
  // Call this after the faults have ended, and the members have had enough time.
  void CheckEnd();

  // Returns the first broken rule; empty if there is none.
  const std::string& violation() const { return violation_; }

 private:
  struct Lock {
    SessionId holder;
    MonotonicTime deadline;
    int32_t delivery_count = 0;
    MonotonicTime retry_time = {};
    // The lowest and the highest count of the next delivery, relative to `delivery_count`.
    std::pair<int32_t, int32_t> next_count = {};
    // True if a Kafka consumer holds a suspect. Its release gives back the attempt of the crash.
    bool excuses_release = false;
  };
  struct Record {
    int32_t highest_count = 0;
    int32_t confirmed_releases = 0;
    int32_t excused_releases = 0;
    // The delivery counts with which members have released the record.
    std::set<int32_t> released_counts;
    int32_t deliveries = 0;
    bool has_run_alone = false;
    bool was_accepted = false;
    // A member has rejected the record, or has released it or run it alone in its last attempt.
    bool may_be_archived = false;
    bool is_confirmed = false;
    bool has_dead_letter = false;
    bool needs_dead_letter = false;
  };
  struct Request {
    Acknowledgement acknowledgement;
    bool is_from_holder;
  };

  // Notes that the delivery counts if its lock is lost.
  void RunsAlone(Offset offset, Lock& lock);
  bool IsHeld(const Lock& lock, MonotonicTime now) const;
  void Require(bool holds, const char* violation, Offset offset);

  const ShareConfig config_;
  const ModelLog& log_;
  const Offset first_offset_;
  Offset stored_start_;
  bool is_reset_ = false;
  std::map<ClaimId, std::map<Offset, Lock>> locks_;
  std::map<Offset, Record> records_;
  std::map<RequestId, Request> requests_;
  std::map<SessionId, MemberInfo> members_;
  std::set<SessionId> closed_sessions_;
  std::string violation_;
};

}  // namespace conclave::share

#endif  // CONCLAVE_TESTS_SIMULATION_SHARE_QUEUE_HISTORY_H_
