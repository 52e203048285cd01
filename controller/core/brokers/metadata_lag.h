#ifndef CONCLAVE_CONTROLLER_CORE_BROKERS_METADATA_LAG_H_
#define CONCLAVE_CONTROLLER_CORE_BROKERS_METADATA_LAG_H_

#include <map>
#include <optional>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::controller {

// Finds brokers that send heartbeats but whose metadata is too old. Such a broker acts on outdated
// information.
//
// Each broker that is behind has a mark: the commit index at the time of one of its heartbeats. The
// broker must reach it within `limit`. The heartbeat that reports this sets the next mark if the
// broker is still behind.
class MetadataLag {
 public:
  explicit MetadataLag(Duration limit) : limit_(limit) {}

  // Handles a heartbeat of a broker that has applied metadata up to `at`. Returns true if the
  // broker has failed to reach an earlier commit index within `limit`.
  bool Observe(BrokerId broker, LogIndex at, LogIndex committed, MonotonicTime now);
  void SetLimit(Duration limit) { limit_ = limit; }
  void Forget(BrokerId broker) { brokers_.erase(broker); }
  void Clear() { brokers_.clear(); }

  // Adds each broker to `quorum`, with the position from its last heartbeat.
  void AddBrokers(MonotonicTime now, v1::DescribeQuorumResponse& quorum) const;

 private:
  struct Mark {
    LogIndex index;
    MonotonicTime since;
  };

  struct Progress {
    LogIndex at;
    MonotonicTime reported_at;
    // The commit index that a lagging broker must reach within the time limit. Absent if the broker
    // is up to date.
    std::optional<Mark> mark;
    bool has_missed_mark = false;
  };

  Duration limit_;
  std::map<BrokerId, Progress> brokers_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BROKERS_METADATA_LAG_H_
