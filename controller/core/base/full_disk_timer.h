#ifndef CONCLAVE_CONTROLLER_CORE_BASE_FULL_DISK_TIMER_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_FULL_DISK_TIMER_H_

#include <optional>

#include "common/base/types/time.h"

namespace conclave::controller {

// Tracks for how long the disk of one broker has been full, or has had space again. A disk whose
// writes fail counts as full. The delays kGrace and kProbation avoid useless leader changes if all
// disks fill up or get space at about the same time.
class FullDiskTimer {
 public:
  static constexpr Duration kGrace = Duration::Seconds(5);
  static constexpr Duration kProbation = Duration::Seconds(60);

  // Stores the disk state from a heartbeat. The other methods treat `now` of the last call as the
  // current time.
  void Update(bool is_full, MonotonicTime now);

  bool IsFull() const { return full_since_.has_value(); }
  // Returns true if the disk has been full for at least kGrace without a break.
  bool StaysFull() const { return full_since_ && *last_full_ - *full_since_ >= kGrace; }
  // Returns true if the disk is full, or was full within kGrace.
  bool WasJustFull() const { return last_full_ && updated_at_ - *last_full_ < kGrace; }
  // Returns true if the disk is full, or was full within kProbation.
  bool WasRecentlyFull() const { return last_full_.has_value(); }

 private:
  std::optional<MonotonicTime> full_since_;
  std::optional<MonotonicTime> last_full_;
  MonotonicTime updated_at_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_FULL_DISK_TIMER_H_
