#ifndef CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_REBUILD_SCHEDULE_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_REBUILD_SCHEDULE_H_
#include "absl/status/status.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::broker {

// Decides when a leader writes the manifest of its partition anew. That can transfer the whole
// partition, so the leader pauses after each attempt. Not thread-safe.
class RebuildSchedule {
 public:
  // Reports that an object is lost or damaged.
  void NoteDamage() { is_damaged_ = true; }
  bool is_damaged() const { return is_damaged_; }
  // Reports that an operator has asked for a repair. That ends the pause.
  void Request() {
    is_damaged_ = is_requested_ = true;
    not_before_ = MonotonicTime();
  }
  bool is_requested() const { return is_requested_; }
  // Returns why the last rebuild was impossible; OK if it has succeeded.
  const absl::Status& failure() const { return failure_; }

  // `is_stale` says that a backup has values which must not stay. `requested_start` is that of
  // DeleteRecords, with which an operator can give up a lost object.
  bool IsDue(bool is_stale, Offset requested_start, MonotonicTime now) const {
    if (!failure_.ok() && requested_start > tried_start_) return true;
    return (is_damaged_ || is_stale) && now >= not_before_;
  }

  // Reports the result of a rebuild. After a temporary error, the rebuild stays due.
  void Finished(const absl::Status& result, Offset requested_start, MonotonicTime not_before) {
    const bool is_final = result.ok() || bucket::IsLostOrDamaged(result);
    if (is_final || !is_requested_) not_before_ = not_before;
    if (!is_final) return;
    failure_ = result;
    tried_start_ = requested_start;
    is_damaged_ = is_requested_ = false;
  }
  // Reports that the log start has moved, so that a lost object may not be needed any more.
  void OnExpired() { failure_ = absl::OkStatus(); }

 private:
  bool is_damaged_ = false;
  bool is_requested_ = false;
  absl::Status failure_;
  Offset tried_start_;
  MonotonicTime not_before_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_REBUILD_SCHEDULE_H_
