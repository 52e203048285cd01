#ifndef CONCLAVE_COMMON_SECURITY_AUDIT_AUDIT_LOG_H_
#define CONCLAVE_COMMON_SECURITY_AUDIT_AUDIT_LOG_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "common/base/clock/clock.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"

namespace conclave::security {

// One line of the audit log; docs/security.md describes the fields. Empty ones are left out.
struct AuditEvent {
  // kGroupChange is a change of a group by a client that is not a member. It may be an operator's
  // reset, but some applications commit all their offsets in this way.
  enum class Kind { kLogin, kFailedLogin, kDenial, kChange, kGroupChange };

  Kind kind;
  std::string outcome = {};
  std::string principal = {};
  std::string subject = {};
  std::string certificate_id = {};
  std::string peer = {};
  std::string forwarded_for = {};
  std::string listener = {};
  std::string client_id = {};
  // The method of a request, or the mechanism of a login.
  std::string method = {};
  std::string operation = {};
  std::string resource = {};
  std::string reason = {};
  // JSON texts, without secrets.
  std::string request = {};
  std::string response = {};
};

// Turns events into lines of JSON. Every administrative change is written. All other events have
// limits, so that a client cannot push older lines out of the log. Events beyond a limit are only
// counted, and reported in a summary line. Thread-safe.
class AuditLog {
 public:
  static constexpr Duration kPeriod = Duration::Seconds(10);
  // The maximum number of distinct denials and failed logins that are logged in one period: per
  // client host, and in total.
  static constexpr size_t kMaxEventsOfHost = 50;
  static constexpr size_t kMaxEvents = 2000;
  // The bytes that one user's rate-limited events may add to the audit log: a first burst, and then
  // a rate. A client without a login counts by its address.
  static constexpr int64_t kBurstBytes = 4 << 20;
  static constexpr int64_t kBytesPerPeriod = 40 << 10;
  // The maximum number of group changes that are logged in full within kGroupPeriods periods, for
  // each user, address and group.
  static constexpr int64_t kMaxGroupChanges = 10;
  static constexpr int kGroupPeriods = 60;

  // Takes a line without its newline. It is called under a lock, so it must not block.
  using Sink = std::function<void(std::string line, bool is_change)>;

  // `node` names this node in each line. `clock` must outlive this object.
  AuditLog(std::string node, const Clock& clock, Sink sink)
      : node_(std::move(node)), clock_(clock), sink_(std::move(sink)) {}

  void Record(const AuditEvent& event);
  // Writes summary lines for the events that were suppressed in the period that has ended. Call it
  // every kPeriod, and before shutdown.
  void EndPeriod();

 private:
  struct Repeated {
    AuditEvent event;
    int64_t repeats = 0;
  };
  struct OfHost {
    size_t written = 0;
    int64_t omitted = 0;
  };

  bool IsDue(const AuditEvent& event) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool HasBudget(const AuditEvent& event) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool IsRareGroupChange(const AuditEvent& event) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Counts a login or a change of a group that gets no line of its own.
  void Summarize(const AuditEvent& event) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool IsNewLogin(const AuditEvent& event) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool IsWithinLimits(const AuditEvent& event) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Writes one line to the audit log. `count` is the number of events for which the line stands.
  void Write(const AuditEvent& event, int64_t count) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const std::string node_;
  const Clock& clock_;
  const Sink sink_;
  Mutex mutex_;
  std::map<std::string, Repeated> repeated_ ABSL_GUARDED_BY(mutex_);
  // The numbers of logged and omitted events of each host in this period. Events beyond kMaxEvents
  // are counted under the key "".
  std::map<std::string, OfHost> hosts_ ABSL_GUARDED_BY(mutex_);
  // The bytes that each user has consumed of its audit log allowance (kBurstBytes).
  std::map<std::string, int64_t> used_bytes_ ABSL_GUARDED_BY(mutex_);
  // The short lines for the events that Summarize() has counted in this period.
  std::map<std::string, Repeated> summaries_ ABSL_GUARDED_BY(mutex_);
  // The number of changes for each user, address and group, in the last `group_periods_` periods.
  std::map<std::string, int64_t> group_changes_ ABSL_GUARDED_BY(mutex_);
  int group_periods_ ABSL_GUARDED_BY(mutex_) = 0;
  // The connections whose login has been written, with their principals.
  std::set<std::string> logins_ ABSL_GUARDED_BY(mutex_);
  MonotonicTime logins_since_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_AUDIT_AUDIT_LOG_H_
