#ifndef CONCLAVE_BROKER_PARTITION_DISK_REPLICA_REPORT_H_
#define CONCLAVE_BROKER_PARTITION_DISK_REPLICA_REPORT_H_

#include <compare>
#include <map>
#include <string>
#include <vector>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// What the controller must know about the replicas of one shard. Every heartbeat contains the
// current report.
struct ReplicaReport {
  struct Damage {
    // Describes the damaged file and the affected offsets to an operator.
    std::string what;
    // True if the log is open, so that the undamaged records can be served. Also true if the log is
    // new and could not be created yet.
    bool open = false;

    friend bool operator==(const Damage&, const Damage&) = default;
  };
  struct End {
    // The leader epoch of the last record; -1 if the log is empty.
    LeaderEpoch last_epoch;
    Offset log_end;

    friend bool operator==(const End&, const End&) = default;
  };
  // Describes the records [first, end) that a follower saved in `directory` before it truncated
  // them; see TruncatedRecordStore.
  struct SetAside {
    PartitionId partition;
    Offset first;
    Offset end;
    std::string directory;

    friend bool operator==(const SetAside&, const SetAside&) = default;
  };

  DirectoryId directory;
  std::map<PartitionId, Damage> damaged;
  // Where the logs of partitions without a leader end. If the controller must compare replicas, it
  // elects the one with the greatest `last_epoch`, then the greatest `log_end`.
  std::map<PartitionId, End> ends;
  std::vector<SetAside> set_aside;
  // True if the directory needs the disk space or the file descriptors that deleted topics use.
  bool needs_room = false;

  friend bool operator==(const ReplicaReport&, const ReplicaReport&) = default;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_REPLICA_REPORT_H_
