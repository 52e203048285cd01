#ifndef CONCLAVE_CONTROLLER_CORE_REPLICA_REPORTS_H_
#define CONCLAVE_CONTROLLER_CORE_REPLICA_REPORTS_H_

#include <compare>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "common/metadata/partition.h"
#include "common/types/ids.h"
#include "common/types/time.h"
#include "conclave/v1/controller.pb.h"
#include "controller/core/full_disk_timer.h"

namespace conclave::controller {

// The end of a replica's log. Of two replicas, the one with the greater ReplicaEnd has all
// committed records that the other has.
struct ReplicaEnd {
  LeaderEpoch last_epoch;
  Offset log_end;

  friend constexpr auto operator<=>(const ReplicaEnd&, const ReplicaEnd&) = default;
};

// The reports of live brokers about their replicas and disks. Only the active controller has this
// state. It is not written to the log, because every heartbeat repeats it.
class ReplicaReports {
 public:
  struct Damage {
    // The damaged file and the missing offsets, as text for operators.
    std::string what;
    // True if the broker can open the log and serve its undamaged records.
    bool open = false;
  };
  using Damages = std::map<PartitionId, Damage>;
  using Ends = std::map<PartitionId, ReplicaEnd>;

  // Replaces the broker's earlier reports with those in the heartbeat. Returns true if there are
  // any now or were any before, or if another broker cannot reach this one. The caller then has to
  // act on the reports.
  bool Update(BrokerId broker, const v1::BrokerHeartbeat& heartbeat, MonotonicTime now);
  // Removes the reports of a broker whose session has ended.
  void Forget(BrokerId broker) { brokers_.erase(broker); }
  void Clear() { brokers_.clear(); }

  const Damages& DamagedOn(BrokerId broker) const;
  const Ends& EndsOn(BrokerId broker) const;
  bool IsDamaged(BrokerId broker, const PartitionId& id) const;
  // Returns true if the broker's disk hangs or has recently hung.
  bool HasHangingDisk(BrokerId broker) const;
  FullDiskTimer FullDiskOf(BrokerId broker) const;
  // Returns true if `follower` reports that it cannot reach `leader`.
  bool CannotReach(BrokerId follower, BrokerId leader) const;
  // Returns nullopt if the broker has not reported the end of this replica.
  std::optional<ReplicaEnd> EndOf(BrokerId broker, const PartitionId& id) const;

 private:
  struct BrokerReports {
    Damages damages;
    Ends ends;
    bool disk_hangs = false;
    FullDiskTimer full_disk;
    std::set<BrokerId> unreachable;
  };
  // The reports of each broker. Brokers that have reported nothing have no entry.
  std::map<BrokerId, BrokerReports> brokers_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_REPLICA_REPORTS_H_
