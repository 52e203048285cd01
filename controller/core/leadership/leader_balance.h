#ifndef CONCLAVE_CONTROLLER_CORE_LEADERSHIP_LEADER_BALANCE_H_
#define CONCLAVE_CONTROLLER_CORE_LEADERSHIP_LEADER_BALANCE_H_

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"

namespace conclave::controller {

// Decides when preferred replicas become leaders again. A broker that restarts leads no partitions
// at first, and other brokers do its share of the work. It gets its leaderships back once it has
// been active at two successive checks. A broker that keeps restarting therefore does not move its
// partitions each time.
class LeaderBalance {
 public:
  // `interval` is the time between two checks; zero disables them.
  explicit LeaderBalance(Duration interval) : interval_(interval) {}

  // Call Begin() when the controller becomes active and End() when it no longer is.
  void Begin(const MetadataImage& image, MonotonicTime now);
  void End() { next_check_ = next_handover_ = MonotonicTime::Never(); }
  // Returns true if the interval has changed. An active controller must then call Begin() again.
  bool SetInterval(Duration interval) { return std::exchange(interval_, interval) != interval; }

  // Lets FindDue() soon return the partitions of demoted brokers, even if the checks are disabled.
  void RequestHandovers(MonotonicTime now) {
    next_handover_ = std::min(next_handover_, now + Duration::Milliseconds(600));
  }
  MonotonicTime NextDeadline() const { return std::min(next_check_, next_handover_); }
  // Returns the partitions whose preferred replica is not the leader, although its broker was
  // active at the last two checks. The caller must check that the replica is in sync. Returns
  // nothing before the next check is due.
  std::vector<PartitionId> FindDue(const MetadataImage& image, MonotonicTime now);

 private:
  Duration interval_;
  MonotonicTime next_check_ = MonotonicTime::Never();
  MonotonicTime next_handover_ = MonotonicTime::Never();
  // The brokers that were active at the last check, with their epochs.
  std::map<BrokerId, BrokerEpoch> up_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_LEADERSHIP_LEADER_BALANCE_H_
